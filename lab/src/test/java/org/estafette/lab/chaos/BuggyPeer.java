package org.estafette.lab.chaos;

import java.util.HashSet;
import java.util.Set;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.Peer;
import org.estafette.memory.FlatVector;

/** Workers without a server with one deliberate bug each. */
abstract class BuggyPeer implements Peer {
  final Peer good;

  BuggyPeer(Peer good) {
    this.good = good;
  }

  @Override
  public void on(Event event, Effects effects) {
    good.on(event, effects);
  }

  @Override
  public FlatVector parameters() {
    return good.parameters();
  }

  @Override
  public long round() {
    return good.round();
  }

  @Override
  public boolean finished() {
    return good.finished();
  }

  @Override
  public int waiting() {
    return good.waiting();
  }

  @Override
  public void close() {
    good.close();
  }

  /** Does not report its refusals. */
  static final class Silent extends BuggyPeer {
    Silent(Peer good) {
      super(good);
    }

    @Override
    public void on(Event event, Effects effects) {
      super.on(
          event,
          new ForwardingEffects(effects) {
            @Override
            public void decided(Decision decision) {
              if (!(decision instanceof Decision.Refused)) {
                super.decided(decision);
              }
            }
          });
    }
  }

  /** Averages a message twice, or reports that it did. */
  static final class Repeating extends BuggyPeer {
    Repeating(Peer good) {
      super(good);
    }

    @Override
    public void on(Event event, Effects effects) {
      super.on(
          event,
          new ForwardingEffects(effects) {
            @Override
            public void ended(Header message, Ending ending) {
              super.ended(message, ending);
              if (ending == Ending.AVERAGED && message.sequence() % 5 == 0) {
                super.ended(message, ending);
              }
            }
          });
    }
  }

  /** Treats messages of the previous graph as current. */
  static final class IgnoringGenerations extends BuggyPeer {
    private final Set<String> seen = new HashSet<>();
    private long generation;

    IgnoringGenerations(Peer good) {
      super(good);
    }

    @Override
    public void on(Event event, Effects effects) {
      if (event instanceof Event.PeersChanged e) {
        generation = e.view().generation();
      }
      if (event instanceof Event.Received(NeighbourModel m, double at)
          && seen.add(m.header().sender() + "#" + m.header().sequence())
          && m.header().generation() < generation
          && !m.tag().isAnswer()) {
        Header h = m.header();
        Header now =
            new Header(
                h.run(),
                h.sender(),
                h.incarnation(),
                h.sequence(),
                generation,
                h.version(),
                h.round());
        super.on(new Event.Received(new NeighbourModel(now, m.tag(), m.parameters()), at), effects);
      } else {
        super.on(event, effects);
      }
    }
  }

  /** Numbers its rounds wrongly now and then. */
  static final class Misnumbering extends BuggyPeer {
    Misnumbering(Peer good) {
      super(good);
    }

    @Override
    public void on(Event event, Effects effects) {
      super.on(
          event,
          new ForwardingEffects(effects) {
            @Override
            public void send(PeerId peer, Message message) {
              if (message instanceof NeighbourModel m
                  && !m.tag().isAnswer()
                  && m.header().version() > 2
                  && m.header().version() % 5 == 0) {
                Header h = m.header();
                Header back =
                    new Header(
                        h.run(),
                        h.sender(),
                        h.incarnation(),
                        h.sequence(),
                        h.generation(),
                        h.version() - 2,
                        h.round());
                super.send(peer, new NeighbourModel(back, m.tag(), m.parameters()));
              } else {
                super.send(peer, message);
              }
            }
          });
    }
  }

  /** Moves its parameters a little on every event. */
  static final class Drifting extends BuggyPeer {
    Drifting(Peer good) {
      super(good);
    }

    @Override
    public void on(Event event, Effects effects) {
      super.on(event, effects);
      parameters().set(0, parameters().get(0) + 1e-4);
    }
  }
}
