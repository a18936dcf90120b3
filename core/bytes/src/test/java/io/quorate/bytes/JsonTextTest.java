package io.quorate.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonTextTest {
  @Test
  void values_of_all_kinds_are_nested() {
    assertThat(
            JsonText.of(
                Arrays.asList(
                    null,
                    true,
                    1.5,
                    Double.NaN,
                    Map.of("a", JsonText.object()),
                    new JsonText.Raw("[ ]"))))
        .isEqualTo("[null,true,1.5,\"NaN\",{\"a\":{}},[ ]]");
  }

  @Test
  void members_are_escaped_and_keep_their_order() {
    JsonText object = JsonText.object().with("z\"", "\\\n").with("a", 1);
    assertThat(object).hasToString("{\"z\\\"\":\"\\\\\\n\",\"a\":1}");
    assertThat(object.toLines("  ", " : ")).startsWith("{\n  \"z").endsWith(",\n  \"a\" : 1\n}\n");
  }
}
