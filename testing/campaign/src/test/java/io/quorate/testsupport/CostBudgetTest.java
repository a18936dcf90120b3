package io.quorate.testsupport;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class CostBudgetTest {
  /// Each of three servers syncs once, so this limit stays near 3.
  private static final CostBudget SYNCS = CostBudget.SYNCS_PER_PUT_OF_ONE_CLIENT;

  @Test
  void a_cost_must_be_between_its_limit_and_half_of_it() {
    assertThatCode(() -> SYNCS.check(3)).doesNotThrowAnyException();
    assertThatThrownBy(() -> SYNCS.check(4))
        .hasMessageStartingWith("SYNCS_PER_PUT_OF_ONE_CLIENT is 4.000; its limit is");
    assertThatThrownBy(() -> SYNCS.check(1)).hasMessageContaining("lower the limit");
  }
}
