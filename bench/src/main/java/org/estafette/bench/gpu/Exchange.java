package org.estafette.bench.gpu;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.estafette.algorithm.outer.LinearOuter;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.channel.ChannelConfig;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendCallback;
import org.estafette.channel.TensorChannel;
import org.estafette.device.Device;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.jspecify.annotations.Nullable;

/**
 * Measures training with exchange: a worker on the GPU and a server on the CPU, connected by a
 * tensor channel in shared memory. This is a cluster of one worker without the actors. After H
 * steps, the worker pushes its pseudo-gradient; the server takes a Nesterov step and returns the
 * new parameters, from which the worker continues.
 */
final class Exchange implements AutoCloseable {
  private static final long RUN = 1;

  private final Node server;
  final Node worker;
  private final Thread serving;

  /** Starts a server with these parameters, and a channel to it. */
  Exchange(Float32Vector parameters) {
    LinearOuter outer =
        new LinearOuter(new Rules.Nesterov(0.7, 0.9), parameters.length(), Precision.FLOAT32);
    server = new Node(null, parameters.length());
    try {
      worker = new Node(server, parameters.length());
    } catch (RuntimeException e) {
      server.close();
      throw e;
    }
    serving = Thread.ofPlatform().daemon().name("server").start(() -> serve(parameters, outer));
  }

  /**
   * The measurements.
   *
   * @param tokensPerSecond throughput over complete rounds
   * @param parts mean seconds of each part of a round
   */
  record Result(double tokensPerSecond, Map<String, Double> parts) {}

  /** Measures rounds of {@code steps} local steps, after one for warm-up. */
  static Result measure(Device device, Gpt2 model, int rounds, int steps) {
    Map<String, Double> parts = new LinkedHashMap<>();
    double total = 0;
    try (DeviceTrainer trainer = model.trainer(device);
        Exchange exchange = new Exchange(model.start(device))) {
      for (int r = -1; r < rounds; r++) {
        long t0 = System.nanoTime();
        trainer.train(Gpt2.order(steps, (long) (r + 1) * steps), () -> false);
        device.synchronize();
        long t1 = System.nanoTime();
        Lease delta = exchange.worker.pool.lease();
        trainer.pseudoGradient(delta.vector());
        long t2 = System.nanoTime();
        exchange.push(delta);
        Lease answer = exchange.worker.next();
        long t3 = System.nanoTime();
        trainer.load(answer.vector());
        device.synchronize();
        answer.close();
        long t4 = System.nanoTime();
        if (r >= 0) {
          total += (t4 - t0) / 1e9;
          parts.merge("train", (t1 - t0) / 1e9 / rounds, Double::sum);
          parts.merge("copy from GPU", (t2 - t1) / 1e9 / rounds, Double::sum);
          parts.merge("push, step, answer", (t3 - t2) / 1e9 / rounds, Double::sum);
          parts.merge("copy to GPU", (t4 - t3) / 1e9 / rounds, Double::sum);
        }
      }
    }
    return new Result((double) rounds * steps * model.tokensPerStep() / total, parts);
  }

  void push(Lease delta) {
    worker.send(server, delta);
  }

  private void serve(Float32Vector parameters, LinearOuter outer) {
    try {
      while (true) {
        try (Lease push = server.incoming.take()) {
          outer.apply(parameters, new FlatVector[] {push.vector()}, new double[] {1}, 1);
        }
        Lease answer = server.pool.lease();
        answer.vector().copyFrom(parameters);
        server.send(worker, answer);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    try (server;
        worker) {
      serving.interrupt();
      serving.join(TimeUnit.SECONDS.toMillis(10));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** An endpoint of the channel. */
  static final class Node implements ChannelListener, AutoCloseable {
    final VectorPool pool;
    final LinkedBlockingQueue<Lease> incoming = new LinkedBlockingQueue<>();
    private final TensorChannel channel;
    private long sent;

    Node(@Nullable Node host, long length) {
      this.pool = VectorPool.unbounded("gpu-check", Precision.FLOAT32, length);
      String name = "gpu-check-" + ProcessHandle.current().pid() + (host == null ? "-s" : "-w");
      ChannelConfig.Builder config = ChannelConfig.builder(name, RUN);
      if (host != null) {
        config
            .directory(java.nio.file.Path.of(host.channel.endpoint().directory()))
            .driver(ChannelConfig.Driver.ELSEWHERE);
      }
      this.channel = TensorChannel.open(config.build(), this);
    }

    void send(Node to, Lease payload) {
      FrameHeader header = new FrameHeader(RUN, System.identityHashCode(this), 1, ++sent, 1);
      channel.send(to.channel.endpoint(), header, new byte[0], payload, SendCallback.IGNORE);
    }

    Lease next() {
      try {
        Lease answer = incoming.poll(60, TimeUnit.SECONDS);
        if (answer == null) {
          throw new IllegalStateException("no answer from the server within 60 s");
        }
        return answer;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted", e);
      }
    }

    @Override
    public Lease lease(FrameHeader header, long payloadBytes) {
      return pool.lease();
    }

    @Override
    public void received(
        FrameHeader header, ByteBuffer meta, @Nullable Lease payload, long payloadBytes) {
      if (payload != null) {
        incoming.add(payload);
      }
    }

    @Override
    public void channelLost(String why, @Nullable Throwable cause) {
      System.err.println("gpu-check: channel lost: " + why);
    }

    @Override
    public void close() {
      channel.close();
    }
  }
}
