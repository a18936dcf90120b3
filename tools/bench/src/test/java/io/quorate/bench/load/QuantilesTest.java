package io.quorate.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class QuantilesTest {
  @Test
  void a_single_value_is_median_minimum_and_maximum() {
    assertThat(Quantiles.of(List.of(7.0))).isEqualTo(new Quantiles(7, 7, 7, 7, 7, 7));
  }

  @Test
  void the_median_of_an_even_number_of_values_is_the_mean_of_the_middle_two() {
    assertThat(Quantiles.of(List.of(4.0, 1.0, 3.0, 2.0)).median()).isEqualTo(2.5);
    assertThat(Quantiles.of(List.of(3.0, 100.0, 1.0)).median()).isEqualTo(3);
  }

  @Test
  void nine_of_ten_values_do_not_exceed_the_90th_percentile() {
    List<Double> values = DoubleStream.iterate(0, v -> v <= 100, v -> v + 1).boxed().toList();

    assertThat(Quantiles.of(values)).isEqualTo(new Quantiles(0, 25, 50, 75, 90, 100));
  }

  @Test
  void an_empty_list_is_rejected() {
    assertThatThrownBy(() -> Quantiles.of(List.of())).isInstanceOf(IllegalArgumentException.class);
  }
}
