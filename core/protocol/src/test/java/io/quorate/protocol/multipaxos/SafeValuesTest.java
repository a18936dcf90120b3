package io.quorate.protocol.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SafeValuesTest {
  private static final Value MEMBERS =
      new Value(
          1,
          new Content.Membership(
              new RequestId(1, 1), Configuration.of(List.of(new NodeId(1), new NodeId(2)))));

  @Test
  void without_accepted_values_there_is_nothing_to_propose() {
    assertThat(SafeValues.after(4, List.of())).isEmpty();
    assertThat(SafeValues.after(4, List.of(accepted(3, 1, "a"), accepted(4, 1, "b")))).isEmpty();
  }

  @Test
  void the_highest_ballot_decides_slot_by_slot() {
    assertThat(
            SafeValues.after(
                4,
                List.of(
                    accepted(5, 2, "a2"),
                    accepted(5, 1, "a1"),
                    accepted(6, 1, "b1"),
                    accepted(6, 3, "b3"))))
        .containsExactly(value("a2"), value("b3"));
  }

  @Test
  void gaps_are_filled_with_empty_values() {
    assertThat(SafeValues.after(4, List.of(accepted(7, 1, "c"))))
        .containsExactly(Value.EMPTY, Value.EMPTY, value("c"));
  }

  /// The example in the comment of [SafeValues]. Acceptor 2 does not answer.
  @Test
  void a_leader_of_ballot_3_recovers_values_from_two_of_three_acceptors() {
    List<Accepted> one = List.of(accepted(1, 1, "a"), accepted(2, 1, "b"), accepted(4, 1, "d"));
    List<Accepted> three = List.of(new Accepted(2, ballot(2), Value.EMPTY));
    assertThat(SafeValues.after(0, Stream.of(one, three).flatMap(List::stream).toList()))
        .containsExactly(value("a"), Value.EMPTY, Value.EMPTY, value("d"));
  }

  @Test
  void a_value_after_a_configuration_of_a_higher_ballot_is_not_chosen() {
    assertThat(SafeValues.after(4, List.of(members(5, 2), accepted(6, 1, "old"))))
        .containsExactly(MEMBERS);
  }

  @Test
  void a_configuration_before_a_value_of_a_higher_ballot_is_not_chosen() {
    assertThat(SafeValues.after(4, List.of(members(5, 1), accepted(6, 2, "new"))))
        .containsExactly(Value.EMPTY, value("new"));
  }

  @Test
  void each_configuration_is_checked_separately() {
    assertThat(
            SafeValues.after(
                4, List.of(members(5, 1), accepted(6, 3, "a"), members(7, 3), accepted(8, 2, "b"))))
        .containsExactly(Value.EMPTY, value("a"), MEMBERS);
  }

  private static Accepted accepted(long slot, long round, String text) {
    return new Accepted(slot, ballot(round), value(text));
  }

  private static Accepted members(long slot, long round) {
    return new Accepted(slot, ballot(round), MEMBERS);
  }

  private static Ballot ballot(long round) {
    return new Ballot(round, new NodeId(1));
  }

  private static Value value(String text) {
    return new Value(1, new Content.Command(new RequestId(1, 1), Bytes.utf8(text)));
  }
}
