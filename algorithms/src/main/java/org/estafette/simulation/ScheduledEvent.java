package org.estafette.simulation;

import java.util.function.Consumer;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.fault.Fault;
import org.jspecify.annotations.Nullable;

/**
 * An entry in the event queue, which is ordered by (time, sequence).
 *
 * @param time virtual seconds
 * @param sequence breaks ties between simultaneous events, in the order of scheduling
 * @param life the only incarnation of the target that receives the event; 0 for any. Checkpoints
 *     store this name
 */
public record ScheduledEvent(double time, long sequence, PeerId target, int life, What what)
    implements Comparable<ScheduledEvent> {

  /** What will happen. Checkpoints store the names of these records, so they must not change. */
  public sealed interface What {}

  /** A message arrives. */
  public record Arrival(Message message) implements What {}

  /** Local steps are done; {@code era} distinguishes them from abandoned ones. */
  public record Trained(long round, TrainOrder order, double seconds, int era) implements What {}

  /** An overlapped round has been abandoned. */
  public record Dropped(long round, TrainedRound result, String why) implements What {}

  /** A timer is due; {@code setting} distinguishes it from earlier settings of the same timer. */
  public record Timer(String name, long setting) implements What {}

  /** The server has finished processing an update. */
  public record Free() implements What {}

  /** A worker dies; a replacement comes after {@code downtime} seconds, never if it is infinite. */
  public record Death(double downtime) implements What {}

  /** A replacement worker starts in the slot. */
  public record Rebirth() implements What {}

  /** The server learns which workers are live, or a worker learns of a new server. */
  public record Membership() implements What {}

  /** A fault begins. */
  public record Mishap(Fault fault) implements What {}

  /** The server's state is saved. */
  public record Save() implements What {}

  /** A machine's processor is done with a message, or begins with it. This is never saved. */
  record Handled(Message message, Runnable then) implements What {}

  /** A message of the coordinator of a run without a server arrives, which is never saved. */
  record Call(Consumer<Effects> call) implements What {}

  /** A fault has a later consequence, whatever the state of the target. This is never saved. */
  record Consequence(Runnable then) implements What {}

  @Override
  public int compareTo(ScheduledEvent other) {
    int byTime = Double.compare(time, other.time);
    return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
  }

  /** The message that it carries; null for none. */
  public @Nullable Message message() {
    return what instanceof Arrival a ? a.message() : what instanceof Handled h ? h.message() : null;
  }
}
