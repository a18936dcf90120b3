package io.quorate.cli.operate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PasswordInputTest {
  @Test
  void a_terminal_asks_twice() throws IOException {
    assertThat(terminal("secret", "secret").read("ann", true)).isEqualTo("secret");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> terminal("secret", "sacred").read("ann", true))
        .withMessage("the passwords differ");
  }

  @Test
  void the_end_of_the_input_is_a_missing_password() {
    for (PasswordInput input : List.of(terminal(), terminal("secret"))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> input.read("ann", true))
          .withMessage("missing password for user 'ann'");
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> withoutPrompt(false, "").read("ann", true))
        .withMessage("missing password for user 'ann' on standard input");
  }

  /// The terminal would show the password, and no question.
  @Test
  void a_password_is_not_typed_while_the_output_is_redirected() throws IOException {
    PasswordInput redirected = withoutPrompt(true, "secret\n");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> redirected.read("ann", true))
        .withMessageContaining("--interactive=false");
    assertThat(redirected.read("ann", false)).isEqualTo("secret");
  }

  @Test
  void a_password_may_be_a_line_of_a_file() throws IOException {
    assertThat(withoutPrompt(false, "secret\nmore\n").read("ann", true)).isEqualTo("secret");
  }

  /// A terminal at which these answers are typed, and then Ctrl-D.
  private static PasswordInput terminal(String... answers) {
    Iterator<String> next = List.of(answers).iterator();
    return new PasswordInput(
        Optional.of(_ -> next.hasNext() ? next.next().toCharArray() : null),
        true,
        new ByteArrayInputStream(new byte[0]));
  }

  private static PasswordInput withoutPrompt(boolean isTyped, String input) {
    return new PasswordInput(
        Optional.empty(), isTyped, new ByteArrayInputStream(input.getBytes(UTF_8)));
  }
}
