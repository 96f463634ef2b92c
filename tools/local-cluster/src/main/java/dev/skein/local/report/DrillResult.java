package dev.skein.local.report;

/** How a drill ended. The first constant that applies counts; its name is in the JSON report. */
enum DrillResult {
    /** A safety rule was broken, or traffic did not resume. */
    VIOLATED("A GUARANTEE WAS VIOLATED"),
    /** A step failed, or a rule could not be checked. */
    INCOMPLETE("THE DRILL IS INCOMPLETE"),
    /** A pause exceeded a limit that the user gave. */
    LIMIT_MISSED("A TIME LIMIT WAS MISSED"),
    HELD("ALL GUARANTEES HELD");

    private final String headline;

    DrillResult(String headline) {
        this.headline = headline;
    }

    String headline() {
        return headline;
    }
}
