-- Without a key, an order that is booked twice shows.
create table orders (number int, instance text);
create table jobs (position serial, event text);
