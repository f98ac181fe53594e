package org.estafette;

import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.record.Metric;

/** Drives a {@link Training}, whose actors and workers are in this JVM. */
final class ThreadsDriver implements RunDriver {
  private static final long POLL_MILLIS = 20;

  private final BlockingQueue<Metric> unseen = new LinkedBlockingQueue<>();
  private final Consumer<Metric> sink;
  private final Training training;

  ThreadsDriver(TrainingConfig config, Consumer<Metric> sink) throws IOException {
    this.sink = sink;
    this.training = Training.start(config, unseen::add);
  }

  @Override
  public State advance(double latest) throws InterruptedException {
    boolean ended = training.ended();
    Metric next = unseen.poll(ended || now() >= latest ? 0 : POLL_MILLIS, TimeUnit.MILLISECONDS);
    for (; next != null; next = unseen.poll()) {
      sink.accept(next);
    }
    return ended ? State.ENDED : State.RUNNING;
  }

  @Override
  public String inject(String fault) {
    RunControl.Reply reply = training.inject(fault);
    if (!(reply instanceof RunControl.Reply.Done)) {
      throw new ConfigException(reply.detail());
    }
    return reply.detail();
  }

  @Override
  public void stop() {
    training.thaw();
    training.stop();
  }

  @Override
  public TrainingResult result() throws InterruptedException {
    return training.await();
  }

  @Override
  public long leased() {
    return training.leased();
  }

  @Override
  public void close() {
    training.thaw();
    training.close();
  }
}
