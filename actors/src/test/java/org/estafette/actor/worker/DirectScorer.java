package org.estafette.actor.worker;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.estafette.actor.protocol.ServerMessage.Evaluated;
import org.estafette.actor.protocol.WorkerMessage.ForScorer;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.training.run.RunParts;

/** The scorer of a node, without actors and without a network. */
public final class DirectScorer implements AutoCloseable {
  private static final ScoringThread.Asked WORKER = new ScoringThread.Asked(0, 1);

  private final BlockingQueue<Evaluated> answers = new LinkedBlockingQueue<>();
  private final TrainingThreads threads = new TrainingThreads();
  private final ScoringThread thread;

  public DirectScorer(RunParts parts) {
    thread = new ScoringThread("scorer", parts, answers::add);
    threads.start(thread);
  }

  public Evaluated ask(ForScorer request) {
    thread.ask(WORKER, request);
    return answer();
  }

  /** Delivers a copy of a model, as a frame does. */
  public void deliver(Float32Vector parameters) {
    Float32Vector copy = Float32Vector.allocate(parameters.length());
    copy.copyFrom(parameters);
    thread.load(WORKER, 0, Lease.unpooled(copy));
  }

  public Evaluated answer() {
    try {
      return answers.take();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  public void unload() {
    thread.unload();
  }

  @Override
  public void close() {
    threads.end(20);
  }

  /** Asks a worker that has this copy of the model. */
  public Evaluated ask(ForScorer request, Float32Vector copy) {
    thread.ask(WORKER, request, Lease.unpooled(copy));
    return answer();
  }
}
