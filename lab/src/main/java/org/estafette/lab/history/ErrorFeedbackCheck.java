package org.estafette.lab.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.codec.SentPush;
import org.estafette.algorithm.server.ForwardingWorker;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.encoding.EncodingWorker;
import org.estafette.history.History;
import org.estafette.history.HistoryChecker;
import org.estafette.history.HistoryEvent;
import org.estafette.history.PushId;
import org.estafette.history.Violation;
import org.estafette.history.Violation.Guarantee;
import org.estafette.memory.FlatVector;
import org.estafette.notice.Texts;

/**
 * Checks that error feedback loses nothing. At any time, the sum of a worker's pseudo-gradients
 * since its codec last dropped its error equals the pushes known to be applied, plus the error
 * buffer e, plus the unanswered pushes. So x − mean(e) is where the run would be without the codec.
 * Also checks that a push that the worker considers applied was applied, and that one returned to
 * the error buffer was not.
 */
public final class ErrorFeedbackCheck {
  private static final double TOLERANCE = 1e-4;

  private final long run;
  private final Map<Integer, Account> accounts = new TreeMap<>();
  private final List<Violation> violations = new ArrayList<>();

  /** The outcome of a push, as far as its worker knows. */
  private enum Status {
    OPEN,
    APPLIED,
    RETURNED,
    FORGOTTEN
  }

  /** The pushes of one slot, over all its workers. */
  private static final class Account {
    final Map<PushId, Status> statuses = new LinkedHashMap<>();
    double[] pushed = {};
    double[] applied = {};
    double largest;

    void clear(long length) {
      pushed = new double[(int) length];
      applied = new double[(int) length];
    }
  }

  /** {@code run} is the number in the headers of the run's pushes. */
  public ErrorFeedbackCheck(long run) {
    this.run = run;
  }

  /** Wraps a worker so that its pushes are encoded, and observes them before and after encoding. */
  public ServerWorker watch(int slot, ServerWorker worker, PushEncoder encoder) {
    Account account = accounts.computeIfAbsent(slot, s -> new Account());
    account.clear(encoder.length());
    return new Watched(slot, account, worker, encoder);
  }

  private final class Watched extends ForwardingWorker {
    private final int slot;
    private final Account account;
    private final PushEncoder encoder;
    private long generation;

    Watched(int slot, Account account, ServerWorker plain, PushEncoder encoder) {
      super(
          new EncodingWorker(
              new Counting(plain, account), encoder, 1, null, EncodingWorker.Room.OVERLAP));
      this.slot = slot;
      this.account = account;
      this.encoder = encoder;
    }

    @Override
    public void on(Event event, Effects effects) {
      boolean mayForget = corrupt(event) || isOfNewServer(event);
      boolean answered = event instanceof Event.Received r && r.message() instanceof GlobalModel;
      double[] before = errors();
      Map<PushId, double[]> open = open();
      super.on(event, effects);
      if (mayForget && encoder.unanswered().isEmpty() && isZero(errors())) {
        // The codec has dropped its error, and the run assigns the steps in it again.
        open.keySet().forEach(push -> account.statuses.put(push, Status.FORGOTTEN));
        account.clear(before.length);
      } else if (answered) {
        settle(before, open);
      }
      checkBalance(event.at());
    }

    private boolean isOfNewServer(Event event) {
      long before = generation;
      generation =
          Math.max(
              before,
              switch (event) {
                case Event.PeersChanged e -> e.view().generation();
                case Event.Received(GlobalModel answer, double _) -> answer.header().generation();
                default -> 0;
              });
      return generation > before;
    }

    private static boolean corrupt(Event event) {
      return switch (event) {
        case Event.RoundTrained t -> t.diverged();
        case Event.Received(GlobalModel model, double _) ->
            model.outcome() instanceof Outcome.Refused why && why.reason().dropsError();
        default -> false;
      };
    }

    private double[] errors() {
      FlatVector kept = encoder.memory().get("error");
      double[] values = new double[(int) encoder.length()];
      if (kept != null) {
        Arrays.setAll(values, kept::get);
      }
      return values;
    }

    private Map<PushId, double[]> open() {
      Map<PushId, double[]> open = new LinkedHashMap<>();
      for (SentPush push : encoder.unanswered()) {
        double[] values = new double[(int) encoder.length()];
        Arrays.setAll(values, encoder.vector(push)::get);
        open.put(new PushId(run, slot, push.incarnation(), push.sequence()), values);
      }
      return open;
    }

    /** Infers the outcome of the pushes that were just answered. */
    private void settle(double[] before, Map<PushId, double[]> open) {
      if (open.isEmpty()) {
        return;
      }
      Map<PushId, double[]> still = open();
      boolean returned = !Arrays.equals(before, errors());
      open.forEach((push, sent) -> {
        if (still.containsKey(push) || isZero(sent)) {
          return;
        }
        account.statuses.put(push, returned ? Status.RETURNED : Status.APPLIED);
        if (!returned) {
          add(account.applied, sent);
        }
      });
    }

    private void checkBalance(double at) {
      double[] kept = errors();
      open().values().forEach(push -> add(kept, push));
      for (int i = 0; i < kept.length; i++) {
        double expected = account.pushed[i] - account.applied[i];
        if (!(Math.abs(kept[i] - expected) <= TOLERANCE * Math.max(1, account.largest))) {
          violations.add(
              lost(
                  at,
                  Texts.format(
                      "worker-%d keeps %g of element %d (expected %g: pushed %g, applied %g)",
                      slot, kept[i], i, expected, account.pushed[i], account.applied[i])));
          return;
        }
      }
    }
  }

  /** Adds up what a worker pushes, before it is encoded. */
  private static final class Counting extends ForwardingWorker {
    private final Account account;

    private long pushes;

    Counting(ServerWorker worker, Account account) {
      super(worker);
      this.account = account;
    }

    @Override
    public void on(Event event, Effects effects) {
      super.on(
          event,
          new ForwardingEffects(effects) {
            @Override
            public void send(PeerId to, Message message) {
              if (message instanceof PseudoGradient push && push.header().sequence() > pushes) {
                pushes = push.header().sequence();
                FlatVector delta = push.delta().vector();
                for (int i = 0; i < account.pushed.length; i++) {
                  account.pushed[i] += delta.get(i);
                  account.largest = Math.max(account.largest, Math.abs(account.pushed[i]));
                }
                account.statuses.put(PushId.of(push.header()), Status.OPEN);
              }
              super.send(to, message);
            }
          });
    }
  }

  private static Violation lost(double at, String detail) {
    return new Violation(Guarantee.MASS_CONSERVED, at, detail);
  }

  private static boolean isZero(double[] values) {
    return Arrays.stream(values).allMatch(v -> v == 0);
  }

  private static void add(double[] to, double[] values) {
    for (int i = 0; i < to.length; i++) {
      to[i] += values[i];
    }
  }

  /**
   * Reports everything that was lost or counted twice.
   *
   * @param history of the run, which must end with no push in flight
   */
  public List<Violation> violations(History history) {
    List<Violation> all = new ArrayList<>(violations);
    Set<PushId> everApplied = new HashSet<>();
    for (HistoryEvent event : history.events()) {
      if (event instanceof HistoryEvent.Applied a) {
        everApplied.add(a.name());
      }
    }
    Map<PushId, Double> present = new HashMap<>();
    HistoryChecker.lineage(history).forEach(a -> present.put(a.name(), a.at()));
    for (Account account : accounts.values()) {
      account.statuses.forEach((push, status) -> {
        Double at = present.get(push);
        if (status == Status.RETURNED && at != null) {
          all.add(lost(at, push + " was applied, but was also resent as part of a later push"));
        } else if (status == Status.APPLIED && !everApplied.contains(push)) {
          all.add(lost(Double.NaN, push + " was never applied, but its worker has discarded it"));
        }
      });
    }
    return all;
  }
}
