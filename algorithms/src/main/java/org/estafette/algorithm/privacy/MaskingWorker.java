package org.estafette.algorithm.privacy;

import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.KeyMessage;
import org.estafette.algorithm.KeyMessage.Topic;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.server.ForwardingWorker;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * Hides a worker's pushes under masks that only cancel in the sum of all; the server's side is
 * {@link MaskingServer}.
 */
public final class MaskingWorker extends ForwardingWorker {
  /** Fewer pushes than that would not hide each other. */
  static final int LEAST = 2;

  private final MaskKeys keys;
  private final Masks masks;
  private final double clip;
  private int slot;

  /** Epoch and version of the latest model. */
  private long epoch;

  private long version = -1;

  /** Those of the latest participants, and the round's number, which is never used twice. */
  private Header met = new Header(0, PeerId.SERVER, 0, 0, 0, -1, 0);

  /** The number of the latest round that was pushed. */
  private long pushed;

  /** Public keys of those who take part in a round. */
  private SortedMap<Integer, byte[]> participants = new TreeMap<>();

  /** Whose pushes the server says it has; it may only become fewer. */
  private SortedSet<Integer> present = new TreeSet<>();

  /** A round that was done before the participants were known. */
  private Event.@Nullable RoundTrained done;

  /**
   * Wraps a worker.
   *
   * @param secret 32 random bytes, new for each incarnation
   * @param range largest magnitude of a push's element; more is cut off
   * @param clip largest norm of a push; infinite for any
   */
  public MaskingWorker(ServerWorker worker, byte[] secret, double range, double clip) {
    super(worker);
    this.keys = new MaskKeys(secret);
    this.masks = new Masks(range);
    this.clip = clip;
  }

  @Override
  public void on(Event event, Effects effects) {
    Effects sending = new Sending(effects);
    switch (event) {
      case Event.Received e when e.message() instanceof KeyMessage m -> {
        if (m.topic() == Topic.PARTICIPANTS) {
          met(m, sending);
        } else if (m.topic() == Topic.PRESENT) {
          unmask(m, effects);
        }
      }
      case Event.RoundTrained e when e.result().steps() > 0 && !e.diverged() -> {
        dropDone();
        done = e;
        push(sending);
      }
      default -> {
        if (event instanceof Event.Received e && e.message() instanceof GlobalModel model) {
          epoch = model.header().epoch();
          version = model.header().version();
        } else if (event instanceof Event.Started e) {
          slot = e.view().self().slot();
        }
        super.on(event, sending);
      }
    }
  }

  /** Sends the public key before each pull, as a new server does not know it. */
  private final class Sending extends ForwardingEffects {
    Sending(Effects to) {
      super(to);
    }

    @Override
    public void send(PeerId to, Message message) {
      if (message instanceof Pull pull) {
        super.send(
            to, KeyMessage.of(pull.header(), Topic.PUBLIC_KEY, Map.of(slot, keys.publicKey())));
      }
      super.send(to, message);
    }
  }

  private void met(KeyMessage m, Effects effects) {
    Header h = m.header();
    if (h.epoch() < met.epoch() || h.epoch() == met.epoch() && h.round() <= met.round()) {
      return;
    }
    pushed = h.epoch() == met.epoch() ? pushed : 0;
    participants = m.values();
    present = new TreeSet<>(participants.keySet());
    met = h;
    push(effects);
  }

  /** Masks the round's push once it and the participants are there. */
  private void push(Effects effects) {
    Event.RoundTrained trained = done;
    if (trained == null
        || met.epoch() != epoch
        || met.version() != version
        || met.round() <= pushed) {
      return;
    }
    done = null;
    pushed = met.round();
    FlatVector delta = trained.delta().vector();
    double norm = Math.sqrt(delta.squaredNorm());
    if (norm > clip) {
      delta.scale(clip / norm);
    }
    byte[] own = keys.own(epoch, pushed);
    byte[] rounding = own.clone();
    rounding[0] ^= 1;
    masks.encode(delta, participants.size(), rounding);
    masks.mask(delta, own, true);
    participants.forEach((other, key) -> {
      if (other != slot) {
        masks.mask(delta, keys.shared(key, epoch, met.round()), slot < other);
      }
    });
    super.on(trained, effects);
  }

  /**
   * Tells the seeds of its own mask and of those shared with missing workers: never both of one
   * worker, and nothing where too few are left to hide each other.
   */
  private void unmask(KeyMessage m, Effects effects) {
    Header h = m.header();
    SortedSet<Integer> said = new TreeSet<>(m.values().keySet());
    if (h.epoch() != met.epoch()
        || h.round() != met.round()
        || h.round() != pushed
        || !present.containsAll(said)
        || !said.contains(slot)
        || said.size() < LEAST) {
      return;
    }
    present = said;
    SortedMap<Integer, byte[]> seeds = new TreeMap<>();
    participants.forEach((other, key) -> {
      if (!said.contains(other)) {
        seeds.put(other, keys.shared(key, met.epoch(), met.round()));
      }
    });
    seeds.put(slot, keys.own(met.epoch(), met.round()));
    effects.send(
        PeerId.SERVER,
        new KeyMessage(
            new Header(
                h.run(), PeerId.worker(slot), 0, h.sequence(), h.epoch(), h.version(), h.round()),
            Topic.SEEDS,
            seeds));
  }

  private void dropDone() {
    if (done != null) {
      done.delta().close();
      done = null;
    }
  }

  /** A simulation with masks runs in one go. */
  @Override
  public boolean atRest() {
    return false;
  }

  @Override
  public void close() {
    dropDone();
    super.close();
  }
}
