-- Names are UTF-8 in binary columns, because collations ignore case or trailing blanks.
CREATE TABLE IF NOT EXISTS reactor_raft (
    group_name VARBINARY(1533) NOT NULL,
    record_name VARBINARY(100) NOT NULL,
    version BIGINT NOT NULL,
    content MEDIUMBLOB NOT NULL,
    PRIMARY KEY (group_name, record_name)
) ENGINE=InnoDB ROW_FORMAT=DYNAMIC;
