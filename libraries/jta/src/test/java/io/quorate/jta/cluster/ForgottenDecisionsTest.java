package io.quorate.jta.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.bytes.Bytes;
import io.quorate.client.KeyRange;
import io.quorate.jta.commit.TransactionId;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ForgottenDecisionsTest {
  private static final TransactionId FIRST = transaction(3);
  private static final TransactionId SECOND = transaction(4);

  private final ForgottenDecisions forgotten = new ForgottenDecisions();

  /// Recovery would otherwise try to finish a transaction that has just ended.
  @Test
  void a_decision_counts_as_undeleted_until_its_deletion_is_answered() {
    forgotten.add(FIRST);
    forgotten.add(SECOND);

    List<TransactionId> taken = forgotten.take(1);

    assertEquals(List.of(FIRST), taken);
    assertEquals(Set.of(FIRST, SECOND), forgotten.undeleted());
    forgotten.deleted(taken);
    assertEquals(Set.of(SECOND), forgotten.undeleted());
  }

  private static TransactionId transaction(long number) {
    return new TransactionId(1, 2, number);
  }

  private static Bytes key(long number) {
    return LogKeys.decision(transaction(number));
  }

  @Test
  void successive_decisions_are_deleted_as_one_range() {
    List<TransactionId> finished =
        Stream.of(15L, 17L, 11L, 16L, 13L).map(ForgottenDecisionsTest::transaction).toList();

    assertEquals(
        List.of(KeyRange.key(key(11)), KeyRange.key(key(13)), KeyRange.between(key(15), key(18))),
        ForgottenDecisions.keys(finished));
  }

  @Test
  void a_deletion_that_has_failed_is_repeated_once() {
    forgotten.add(FIRST);
    List<TransactionId> taken = forgotten.take(1);
    forgotten.add(FIRST);

    forgotten.retry(taken);

    assertEquals(List.of(FIRST), forgotten.take(2));
  }
}
