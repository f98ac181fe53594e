package org.estafette.fault;

import java.util.HashMap;
import java.util.Map;
import org.estafette.algorithm.PeerId;
import org.estafette.fault.FaultEvent.Phase;
import org.estafette.notice.Texts;

/** Numbers the faults of a run and reports the start, effects and end of each to a listener. */
public final class FaultTracker {
  private final FaultEvent.Listener listener;
  private final Map<Long, Entry> open = new HashMap<>();
  private final Map<Long, Fault> past = new HashMap<>();
  private final Map<PeerId, Death> dead = new HashMap<>();
  private long next;

  private static final class Entry {
    private final Fault fault;
    private long effectCount;

    Entry(Fault fault) {
      this.fault = fault;
    }
  }

  private record Death(long id, double at) {}

  /**
   * Continues the numbering of a resumed run.
   *
   * @param first number of the next fault
   */
  public FaultTracker(FaultEvent.Listener listener, long first) {
    this.listener = listener;
    this.next = first;
  }

  /** Reports the start of a fault and returns its number. */
  public long began(double at, Fault fault) {
    long id = next++;
    open.put(id, new Entry(fault));
    if ((fault instanceof Fault.OfPart p ? p.fault() : fault) instanceof Fault.Kill k) {
      dead.put(k.who(), new Death(id, at));
    }
    listener.happened(at, new FaultEvent(id, fault, Phase.BEGAN, FaultKind.text(fault), 0));
    return id;
  }

  /** Reports that a fault cannot be injected, and why. */
  public void refused(double at, Fault fault, String why) {
    String text = FaultKind.of(fault).word() + " is not carried out here: " + why;
    listener.happened(at, new FaultEvent(next++, fault, Phase.NOT_CARRIED_OUT, text, 0));
  }

  /** Adds to the number of times that a fault has taken effect. */
  public void addEffects(long id, long times) {
    Entry entry = open.get(id);
    if (entry != null) {
      entry.effectCount += times;
    }
  }

  /** Reports effects of a fault whose end was already reported. */
  public void late(double at, long id, long times) {
    Fault fault = past.get(id);
    if (fault != null) {
      String text = FaultKind.of(fault).describeEffects(times) + ", reported late";
      listener.happened(at, new FaultEvent(id, fault, Phase.EFFECT, text, times));
    }
  }

  /** Ends the fault with that number, unless it has already ended. */
  public void ended(double at, long id) {
    Entry entry = open.remove(id);
    if (entry != null) {
      past.put(id, entry.fault);
      String text = "over: " + FaultKind.of(entry.fault).describeEffects(entry.effectCount);
      listener.happened(at, new FaultEvent(id, entry.fault, Phase.ENDED, text, entry.effectCount));
    }
  }

  /** Ends the fault that killed a participant, if any, now that it has joined again. */
  public void joined(double at, PeerId who, int incarnation) {
    Death death = dead.remove(who);
    if (death != null && open.remove(death.id()) instanceof Entry entry) {
      String text =
          Texts.format(
              "%s is back after %.1f s (incarnation %d)", who, at - death.at(), incarnation);
      listener.happened(at, new FaultEvent(death.id(), entry.fault, Phase.ENDED, text, 1));
    }
  }
}
