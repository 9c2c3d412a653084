package io.reactorraft.spring.boot.internal.tables;

import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.Tx;
import io.reactorraft.spring.OnEvent;
import io.reactorraft.spring.OnTimer;
import io.reactorraft.spring.boot.Soon;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** An application's bean with a table, a timer and an event. The release of a negative seat always fails. */
class Hall {
    private final Tables tables;
    private final Table<Integer, Seat> seats;
    private final List<Released> delivered = new CopyOnWriteArrayList<>();

    record Seat(String guestName) {}

    record Release(int seat) {}

    record Released(int seat) {}

    Hall(Tables tables) {
        this.tables = tables;
        this.seats = tables.table("seats", Integer.class, Seat.class);
    }

    Table<Integer, Seat> seats() {
        return seats;
    }

    List<Released> delivered() {
        return delivered;
    }

    void reserve(int seat, Duration time) {
        tables.execute(tx -> {
                    tx.put(seats, seat, new Seat("Ann"));
                    tx.after(time, "release/" + seat, new Release(seat));
                })
                .block(Soon.LIMIT);
    }

    @OnTimer
    void release(Release due, Tx tx) throws IOException {
        if (due.seat() < 0) {
            throw new IOException("Ann has no such seat");
        }
        tx.remove(seats, due.seat());
        tx.emit(new Released(due.seat()));
    }

    @OnEvent
    void deliver(Released event) {
        delivered.add(event);
    }
}
