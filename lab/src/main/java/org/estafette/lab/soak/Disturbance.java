package org.estafette.lab.soak;

import org.estafette.notice.Texts;

/** A fault applied to an active run from outside. */
sealed interface Disturbance {
  /** Short name of its kind, for tables. */
  String kind();

  /** SIGKILL to a worker's process. */
  record KillWorker(int worker) implements Disturbance {
    @Override
    public String kind() {
      return "kill-worker";
    }

    @Override
    public String toString() {
      return "SIGKILL to the process of worker " + worker;
    }
  }

  /** SIGKILL to the server's process. */
  record KillServer() implements Disturbance {
    @Override
    public String kind() {
      return "kill-server";
    }

    @Override
    public String toString() {
      return "SIGKILL to the server's process";
    }
  }

  /** SIGKILL to a standby process. */
  record KillStandby() implements Disturbance {
    @Override
    public String kind() {
      return "kill-standby";
    }

    @Override
    public String toString() {
      return "SIGKILL to a standby process";
    }
  }

  /** SIGSTOP to a worker's process, or to the server's if {@code worker} is −1, then SIGCONT. */
  record Stop(int worker, double seconds) implements Disturbance {
    @Override
    public String kind() {
      return worker < 0 ? "stop-server" : "stop-worker";
    }

    @Override
    public String toString() {
      return Texts.format(
          "SIGSTOP to %s for %.1f s",
          worker < 0 ? "the server's process" : "the process of worker " + worker, seconds);
    }
  }

  /** A fault that is injected through the run's management. */
  record Injected(String kind, String json) implements Disturbance {
    @Override
    public String toString() {
      return json;
    }
  }
}
