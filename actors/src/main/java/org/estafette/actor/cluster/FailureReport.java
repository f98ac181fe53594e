package org.estafette.actor.cluster;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.cache.UserCache;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.PlainCause;
import org.estafette.training.config.RunConfig;

/** What a node tells its run if it cannot take part. Its own screen has the whole reason. */
final class FailureReport {
  private static final Set<String> DATA = Set.of("data.path", "data.validation");

  private FailureReport() {}

  /**
   * @param key a member's key, by which the run recognizes it when it leaves; empty for a guest
   */
  static ServerMessage.NodeFailed of(String key, WorkerRole.Plan plan, Throwable cause) {
    return new ServerMessage.NodeFailed(
        key, LocalFacts.hostName(), reason(plan, unwrapped(cause)), false);
  }

  static Throwable unwrapped(Throwable e) {
    return e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
  }

  private static String reason(WorkerRole.Plan plan, Throwable why) {
    boolean bringsData = DATA.stream().flatMap(plan.overrides()::in).findAny().isPresent();
    if (bringsData && !(why instanceof JoinException)) {
      return "the reason is shown only on that node, because it may quote the node's own data";
    }
    String reason =
        PlainCause.of(why).orElse(Objects.requireNonNullElse(why.getMessage(), why.toString()));
    if (plan.access().route().invitation() != null) {
      for (String place : places(plan)) {
        reason = reason.replace(place, "...");
      }
    }
    return reason;
  }

  /** The folders and files of this machine that an error may name, the longest first. */
  private static List<String> places(WorkerRole.Plan plan) {
    Stream<String> known =
        Stream.of(
            UserCache.folder().toString(),
            Path.of("").toAbsolutePath().toString(),
            System.getProperty("user.home"));
    RunConfig own = plan.own();
    Stream<String> named =
        own.source().entrySet().stream()
            .filter(e ->
                e.getKey().startsWith("akka.") || own.isSet(ConfigReader.shortName(e.getKey())))
            .map(e -> String.valueOf(e.getValue().unwrapped()));
    return Stream.concat(known, named)
        .filter(place -> place.matches(".*[/\\\\].+"))
        .sorted(Comparator.comparingInt(String::length).reversed())
        .toList();
  }
}
