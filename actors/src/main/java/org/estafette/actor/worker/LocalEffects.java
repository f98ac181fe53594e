package org.estafette.actor.worker;

import akka.actor.typed.javadsl.ActorContext;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.actor.control.PausableTimers;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.training.monitor.ComputingTime;
import org.estafette.training.transport.TensorPort;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the effects that stay within the worker: rounds on the training thread, timers and
 * the log. A {@link WorkerExchange} wraps it to send messages and report decisions.
 */
final class LocalEffects implements Effects, AutoCloseable {
  private final ActorContext<WorkerMessage> context;
  private final String key;
  private final TensorPort port;
  private final TrainingThread thread;
  private final WorkerSlot slot;
  private final PausableTimers<WorkerMessage> timers;
  private final NextVectors next;
  private final Map<String, Double> figures = new TreeMap<>();
  private boolean roundUnderWay;
  private boolean training;

  LocalEffects(
      ActorContext<WorkerMessage> context,
      String key,
      TensorPort port,
      TrainingThread thread,
      WorkerSlot slot,
      PausableTimers<WorkerMessage> timers) {
    this.context = context;
    this.key = key;
    this.port = port;
    this.thread = thread;
    this.slot = slot;
    this.timers = timers;
    this.next = new NextVectors(port::lease);
  }

  /** Whether a round has been started whose answer has not arrived yet. */
  boolean roundUnderWay() {
    return roundUnderWay;
  }

  /** Records that no answer is due any more, and that no further round has begun. */
  void roundOver() {
    roundUnderWay = false;
  }

  /** The processor time that this worker spends on an exchange. */
  ComputingTime computing() {
    return thread.computing();
  }

  boolean training() {
    return training;
  }

  /** Records that the training thread has finished a round, and whether it has begun the next. */
  void roundDone(boolean overlaps) {
    training = overlaps;
  }

  /** Drops a message for which the exchange has no address. */
  @Override
  public void send(PeerId to, Message message) {
    if (message instanceof Update update) {
      update.discard();
    }
  }

  @Override
  public void load(FlatVector parameters) {
    next.load(parameters);
  }

  @Override
  public void loadShared(Lease parameters) {
    next.loadShared(parameters);
  }

  @Override
  public void loadMoments(List<FlatVector> moments) {
    next.loadMoments(moments);
  }

  @Override
  public void train(long round, TrainOrder order) {
    begin(round, order, null);
  }

  @Override
  public void train(long round, TrainOrder order, TrainOrder overlapped) {
    begin(round, order, overlapped);
  }

  private void begin(long round, TrainOrder order, @Nullable TrainOrder overlapped) {
    roundUnderWay = true;
    training = true;
    thread.train(
        slot.registration(),
        round,
        order,
        overlapped,
        next.takeParameters("train"),
        next.takeMoments());
  }

  @Override
  public void endOverlap(long round, @Nullable TrainOrder overlapped) {
    roundUnderWay = true;
    training = true;
    thread.endOverlap(slot.registration(), round, overlapped, next.takeParameters("endOverlap"));
  }

  @Override
  public void giveUp(String why) {
    training = false;
    thread.giveUp(why);
  }

  @Override
  public Lease lease() {
    return port.lease();
  }

  @Override
  public void setTimer(String timer, double seconds) {
    timers.start(timer, new WorkerMessage.TimerDue(timer), seconds);
  }

  @Override
  public void cancelTimer(String timer) {
    timers.cancel(timer);
  }

  @Override
  public void decided(Decision decision) {
    context.getLog().debug("{}: {}", key, decision);
    if (decision instanceof Decision.Figure(String name, double value)) {
      figures.put(name, value);
    }
  }

  Map<String, Double> figures() {
    return figures;
  }

  /** Releases the vectors that were loaded for a round that has not begun. */
  @Override
  public void close() {
    next.close();
  }
}
