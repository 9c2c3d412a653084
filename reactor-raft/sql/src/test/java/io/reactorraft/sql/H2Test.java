package io.reactorraft.sql;

import org.junit.jupiter.api.Nested;

class H2Test {

    @Nested
    class Jdbc extends SqlStoreContract {
        Jdbc() {
            super(Api.JDBC, Database.h2("jdbc"));
        }
    }

    @Nested
    class R2dbc extends SqlStoreContract {
        R2dbc() {
            super(Api.R2DBC, Database.h2("r2dbc"));
        }
    }
}
