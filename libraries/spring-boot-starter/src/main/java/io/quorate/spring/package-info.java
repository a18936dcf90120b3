/// Beans for Spring Boot: adapters over the client and the transaction manager. Start reading at
/// [io.quorate.spring.QuorateAutoConfiguration].
///
/// One jar serves Spring Boot 3.5 and 4. So a class that is in different packages there is named by
/// a string, or used behind a condition. Each optional library is used only by classes that such a
/// condition guards.
package io.quorate.spring;
