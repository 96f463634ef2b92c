package dev.skein.benchmarks.chat;

/**
 * One request of a worker. A worker goes through its rooms in order, so a room is not used again before all others.
 *
 * @param number counts the worker's requests of this operation and interface
 */
record Turn(ChatRooms rooms, Operation operation, int worker, long number) {

    /** A room that is only read. */
    int quietRoom() {
        return (int) (worker + ChatRooms.WORKERS * (number % (rooms.quiet() / ChatRooms.WORKERS)));
    }

    /** A room that is written to. */
    int busyRoom() {
        return (int) (rooms.quiet() + worker + ChatRooms.WORKERS * (number % ChatRooms.BUSY_ROOMS_PER_WORKER));
    }

    /** One of the messages with which every room begins, counted from 1. */
    int message() {
        return (int) (1 + number / ChatRooms.BUSY_ROOMS_PER_WORKER % ChatRooms.MESSAGES);
    }

    /** Every other pass over the messages withdraws the reactions of the one before. */
    boolean withdraws() {
        return number / ChatRooms.BUSY_ROOMS_PER_WORKER / ChatRooms.MESSAGES % 2 == 1;
    }

    String id() {
        return operation + "-" + worker + "-" + number;
    }

    String payload() {
        return rooms.payload(number * ChatRooms.WORKERS + worker);
    }
}
