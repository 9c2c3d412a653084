<?xml version="1.0" encoding="UTF-8"?>
<databaseChangeLog xmlns="http://www.liquibase.org/xml/ns/dbchangelog" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://www.liquibase.org/xml/ns/dbchangelog http://www.liquibase.org/xml/ns/dbchangelog/dbchangelog-4.0.xsd">
  <!-- Liquibase keeps a checksum of each script, so a released script never changes. -->
  <changeSet id="create-table-postgresql" author="reactor-raft" dbms="postgresql">
    <sqlFile path="schema-postgresql.sql" relativeToChangelogFile="true"/>
    <rollback>DROP TABLE reactor_raft</rollback>
  </changeSet>
  <changeSet id="create-table-mysql" author="reactor-raft" dbms="mysql">
    <sqlFile path="schema-mysql.sql" relativeToChangelogFile="true"/>
    <rollback>DROP TABLE reactor_raft</rollback>
  </changeSet>
  <changeSet id="create-table-mariadb" author="reactor-raft" dbms="mariadb">
    <sqlFile path="schema-mariadb.sql" relativeToChangelogFile="true"/>
    <rollback>DROP TABLE reactor_raft</rollback>
  </changeSet>
  <changeSet id="create-table-h2" author="reactor-raft" dbms="h2">
    <sqlFile path="schema-h2.sql" relativeToChangelogFile="true"/>
    <rollback>DROP TABLE reactor_raft</rollback>
  </changeSet>
</databaseChangeLog>
