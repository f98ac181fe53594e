package org.estafette.lab.chaos;

import java.util.List;
import java.util.function.Function;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.server.ForwardingServer;
import org.estafette.algorithm.server.Server;

/** Servers with one deliberate bug each. */
abstract class BuggyServer extends ForwardingServer {
  BuggyServer(Server good) {
    super(good);
  }

  /** Takes every push twice, the second time under a name that was never used. */
  static final class Doubling extends BuggyServer {
    Doubling(Server good) {
      super(good);
    }

    @Override
    public void on(Event event, Effects effects) {
      if (event instanceof Event.Received(Message m, double at)
          && m instanceof PseudoGradient push) {
        Header h = push.header();
        Header next =
            new Header(
                h.run(),
                h.sender(),
                h.incarnation(),
                h.sequence() + 1000,
                h.generation(),
                h.version(),
                h.round());
        push.delta().retain();
        super.on(event, effects);
        super.on(
            new Event.Received(new PseudoGradient(next, push.delta(), push.report()), at), effects);
      } else {
        super.on(event, effects);
      }
    }
  }

  /** Moves the parameters a little on every event. */
  static final class Drifting extends BuggyServer {
    Drifting(Server good) {
      super(good);
    }

    @Override
    public void on(Event event, Effects effects) {
      super.on(event, effects);
      parameters().set(0, parameters().get(0) + 1e-12);
    }
  }

  /** Does not report its refusals. */
  static final class Silent extends BuggyServer {
    Silent(Server good) {
      super(good);
    }

    @Override
    public void on(Event event, Effects effects) {
      super.on(event, new Muted(effects));
    }
  }

  /** Misreports its decisions. */
  static final class Lying extends BuggyServer {
    private final Function<Decision.Applied, List<Decision>> lie;

    private Lying(Server good, Function<Decision.Applied, List<Decision>> lie) {
      super(good);
      this.lie = lie;
    }

    /** Skips a version with each push. */
    static Lying skipping(Server good) {
      return new Lying(
          good,
          a ->
              List.of(
                  new Decision.Applied(
                      a.header(),
                      a.report(),
                      a.staleness(),
                      a.weight(),
                      2 * a.version(),
                      a.merged())));
    }

    /** Applies each push twice. */
    static Lying twice(Server good) {
      return new Lying(good, a -> List.of(a, a));
    }

    /** Reports applied pushes with the previous generation. */
    static Lying old(Server good) {
      return new Lying(
          good,
          a -> {
            Header h = a.header();
            Header former =
                new Header(
                    h.run(),
                    h.sender(),
                    h.incarnation(),
                    h.sequence(),
                    h.generation() - 1,
                    h.version(),
                    h.round());
            return List.of(
                new Decision.Applied(
                    former, a.report(), a.staleness(), a.weight(), a.version(), a.merged()));
          });
    }

    @Override
    public void on(Event event, Effects effects) {
      super.on(
          event,
          new ForwardingEffects(effects) {
            @Override
            public void decided(Decision decision) {
              if (decision instanceof Decision.Applied a) {
                lie.apply(a).forEach(super::decided);
              } else {
                super.decided(decision);
              }
            }
          });
    }
  }

  private static final class Muted extends ForwardingEffects {
    Muted(Effects to) {
      super(to);
    }

    @Override
    public void decided(Decision decision) {
      if (!(decision instanceof Decision.Refused)) {
        super.decided(decision);
      }
    }
  }
}
