CREATE TABLE IF NOT EXISTS reactor_raft (
    group_name VARCHAR(511) NOT NULL,
    record_name VARCHAR(100) NOT NULL,
    version BIGINT NOT NULL,
    content BYTEA NOT NULL,
    PRIMARY KEY (group_name, record_name)
);
