create table if not exists reports (name varchar(80) primary key);
