package org.estafette.lab.soak;

import org.estafette.notice.Texts;

/** A fault applied to an active run from outside. */
sealed interface Disturbance {
  record KillWorker(int worker) implements Disturbance {}

  record KillServer() implements Disturbance {}

  record KillStandby() implements Disturbance {}

  /** SIGSTOP to a worker's process, or to the server's if {@code worker} is −1, then SIGCONT. */
  record Stop(int worker, double seconds) implements Disturbance {}

  /** A fault that is injected through the run's management. */
  record Injected(String kind, String json) implements Disturbance {}

  /** Short name of its kind, for tables. */
  default String kind() {
    return switch (this) {
      case KillWorker _ -> "kill-worker";
      case KillServer _ -> "kill-server";
      case KillStandby _ -> "kill-standby";
      case Stop s -> s.worker() < 0 ? "stop-server" : "stop-worker";
      case Injected fault -> fault.kind();
    };
  }

  default String describe() {
    return switch (this) {
      case KillWorker k -> "SIGKILL to " + processOf(k.worker());
      case KillServer _ -> "SIGKILL to " + processOf(-1);
      case KillStandby _ -> "SIGKILL to a standby process";
      case Stop s -> Texts.format("SIGSTOP to %s for %.1f s", processOf(s.worker()), s.seconds());
      case Injected fault -> fault.json();
    };
  }

  private static String processOf(int worker) {
    return worker < 0 ? "the server's process" : "the process of worker " + worker;
  }
}
