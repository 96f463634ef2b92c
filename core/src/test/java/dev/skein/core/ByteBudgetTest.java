package dev.skein.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ByteBudgetTest {

    private final ByteBudget budget = new ByteBudget(1_000);

    @Test
    void refusesWhatDoesNotFitUntilBytesAreGivenBack() {
        assertTrue(budget.take(600));
        assertFalse(budget.take(401));
        assertEquals(600, budget.taken());
        budget.giveBack(600);
        assertTrue(budget.take(1_000));
    }
}
