package io.quorate.architecture.surface;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/// Additions that keep compiled programs working, but break their sources, count as removals.
public class SourceBreaksTest {
  public record Address(String host, int port) {}

  public record LongerAddress(String host, int port, boolean isSecure) {}

  public interface Machine {
    void apply();
  }

  public interface MachineWithOverload extends Machine {
    void apply(int times);
  }

  public interface MachineWithDefault extends Machine {
    default void close() {}
  }

  public abstract static class Task {
    protected Task() {}

    public abstract void run();
  }

  public abstract static class TaskWithHook extends Task {
    protected TaskWithHook() {}

    protected abstract void prepare();
  }

  public sealed interface Result {
    record Done() implements Result {}
  }

  public sealed interface ResultWithCase {
    record Done() implements ResultWithCase {}

    record Unknown() implements ResultWithCase {}
  }

  public sealed interface Opaque permits Hidden {}

  private record Hidden() implements Opaque {}

  public enum Level {
    LOW
  }

  public enum LevelWithCase {
    LOW,
    HIGH
  }

  /// What the released type has promised and the changed one lacks.
  private static Set<String> broken(Class<?> released, Class<?> changed) {
    return listing(released).without(listing(changed));
  }

  private static Listing listing(Class<?> type) {
    Listing listing = new Listing();
    listing.addAll("type", JavaSurface.closedLists(type));
    return listing;
  }

  @Test
  void a_new_component_breaks_record_patterns() {
    assertThat(broken(Address.class, LongerAddress.class))
        .containsExactly("type: all components: (host, port)");
  }

  @Test
  void a_new_abstract_method_breaks_implementations() {
    assertThat(broken(Machine.class, MachineWithOverload.class))
        .containsExactly("type: all abstract methods: (apply)");
    assertThat(broken(Task.class, TaskWithHook.class))
        .containsExactly("type: all abstract methods: (run)");
  }

  @Test
  void a_new_default_method_breaks_nothing() {
    assertThat(broken(Machine.class, MachineWithDefault.class)).isEmpty();
  }

  @Test
  void a_new_case_breaks_switches() {
    assertThat(broken(Result.class, ResultWithCase.class))
        .containsExactly("type: all cases: (Done)");
    assertThat(broken(Level.class, LevelWithCase.class)).containsExactly("type: all cases: (LOW)");
  }

  @Test
  void a_sealed_type_with_a_hidden_case_may_get_further_cases() {
    assertThat(JavaSurface.closedLists(Opaque.class)).isEmpty();
  }
}
