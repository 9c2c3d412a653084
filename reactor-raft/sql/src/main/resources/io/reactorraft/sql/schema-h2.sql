CREATE TABLE IF NOT EXISTS reactor_raft (
    group_name VARCHAR_CASESENSITIVE(511) NOT NULL,
    record_name VARCHAR_CASESENSITIVE(100) NOT NULL,
    version BIGINT NOT NULL,
    content VARBINARY(524288) NOT NULL,
    PRIMARY KEY (group_name, record_name)
);
