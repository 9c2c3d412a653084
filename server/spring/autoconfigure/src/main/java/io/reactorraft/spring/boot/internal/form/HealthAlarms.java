package io.reactorraft.spring.boot.internal.form;

import java.util.List;

/** A bean that adds alarms to the details of the health, and leaves its status alone. */
public interface HealthAlarms {
    /** Never blocks. */
    List<String> alarms();
}
