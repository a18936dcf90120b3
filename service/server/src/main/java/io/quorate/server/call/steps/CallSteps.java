package io.quorate.server.call.steps;

import io.quorate.server.base.rpc.Errors;
import io.quorate.server.call.Call;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.Step;
import io.quorate.server.call.UnaryCall;
import io.quorate.server.call.activity.RecordedCall;
import io.quorate.server.call.forward.Forwarder;
import io.quorate.server.call.guard.AccessGuard;
import io.quorate.server.call.guard.AlarmGuard;
import io.quorate.server.call.guard.Alarms;
import io.quorate.server.call.tenant.Boundary;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The steps of a call, in order.
///
/// @param ofClient all of them, for the member that has the client's connection
/// @param internal those from the routing on, for calls that a member begins itself
/// @param ofForwarded those after the routing, for the replica that gets a forwarded call
public record CallSteps(List<Step> ofClient, List<Step> internal, List<Step> ofForwarded) {

  public static CallSteps of(
      CallArea area,
      Forwarder forwarder,
      AccessGuard access,
      Alarms alarms,
      BooleanSupplier isLearner,
      Executor threads) {
    Step keep =
        call -> {
          area.tenantCalls().add(call);
          call.proceed();
        };
    Step route = forwarder::route;
    CallAudit audit = new CallAudit(area.audit(), area.users()::latest);
    List<Step> all =
        List.of(
            requireLeader(area::mayHaveLeader, name -> !area.hasBeenWithoutLeader(name)),
            refuseWhile(area::awaitsAuth),
            audit::listen,
            new LocalLoginGuard(area.users(), area.routes()::isLocal, audit)::check,
            new Boundary(
                    area.users(),
                    area.tenantRules(),
                    area::hasKeyspace,
                    call -> RecordedCall.countRefused(area.activity(), call),
                    threads)
                ::check,
            call -> note(call, area),
            route,
            call -> refuseAtLearner(call, isLearner),
            access::check,
            new AlarmGuard(alarms)::check,
            area.admission()::admit,
            area.streams()::add,
            Call::execute);
    int routing = all.indexOf(route);
    return new CallSteps(
        all,
        all.subList(routing, all.size()),
        Stream.concat(Stream.of(keep), all.stream().skip(routing + 1L)).toList());
  }

  /// None of these can end or delay a call. They share a step, since each step makes the stack of
  /// every call deeper.
  private static void note(Call<?, ?> call, CallArea area) {
    RecordedCall.listen(area.activity(), call);
    area.clientStreams().add(call);
    area.tenantCalls().add(call);
    call.proceed();
  }

  /// Refuses a call at once if its client requires a leader (`hasleader: true`), and none is known.
  ///
  /// Streams are refused, and [end][io.quorate.server.call.OpenStreams#loseLeader], only when there
  /// has been no leader for a while. etcd's clients reconnect a watcher as soon as its member
  /// fails, often during the election, and give it up if that stream is refused.
  static Step requireLeader(Predicate<String> knowsLeader, Predicate<String> knewLeader) {
    return call -> {
      if (call.head().requiresLeader()
          && !knowsLeader.test(call.keyspace())
          && (call instanceof UnaryCall<?, ?> || !knewLeader.test(call.keyspace()))) {
        call.fail(Errors.NO_LEADER);
      } else {
        call.proceed();
      }
    };
  }

  /// Otherwise any client could act as root in the first moments of a cluster.
  private static Step refuseWhile(BooleanSupplier awaitsAuth) {
    return call -> {
      if (awaitsAuth.getAsBoolean()) {
        call.fail(Errors.withoutEffect(Errors.AWAITS_AUTH));
      } else {
        call.proceed();
      }
    };
  }

  /// As in etcd, a learner only executes requests that it can answer from its own state.
  private static void refuseAtLearner(Call<?, ?> call, BooleanSupplier isLearner) {
    boolean needsLeader =
        call instanceof UnaryCall<?, ?> unary && unary.work().effect() == Effect.READ;
    if (isLearner.getAsBoolean()
        && (needsLeader || !call.method().has(Handler.Trait.AT_LEARNERS))) {
      call.fail(Errors.NOT_BY_LEARNER);
    } else {
      call.proceed();
    }
  }
}
