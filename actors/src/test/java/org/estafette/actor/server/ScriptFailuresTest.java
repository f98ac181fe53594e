package org.estafette.actor.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScriptFailuresTest {
  @Test
  void theRunsOwnScriptShouldBeAwaitedBeforeItsFirstStartAndWhileItRestarts() {
    ScriptFailures failures = new ScriptFailures(true);
    failures.registered("laptop-0", true);
    assertThat(failures.ownIsStarting()).isTrue();

    failures.registered("local-0", false);
    assertThat(failures.ownIsStarting()).isFalse();

    failures.failed("local-0", "worker 0", "no memory", false);
    assertThat(failures.ownIsStarting()).isTrue();

    failures.failed("local-0", "worker 0", "no memory", true);
    assertThat(failures.ownIsStarting()).isFalse();
  }

  @Test
  void aRunThatStartsNoScriptShouldAwaitNoneOfItsOwn() {
    ScriptFailures failures = new ScriptFailures(false);
    failures.registered("laptop-0", true);
    failures.failed("laptop-0", "worker 0", "no memory", false);

    assertThat(failures.ownIsStarting()).isFalse();
  }
}
