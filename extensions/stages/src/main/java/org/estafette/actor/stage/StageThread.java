package org.estafette.actor.stage;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.CancellationException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.algorithm.stage.chain.Operation;
import org.estafette.algorithm.stage.chain.Stage;
import org.estafette.device.Cancellation;
import org.estafette.kernel.ComputeThreads;
import org.estafette.training.feature.stages.StageParts;
import org.jspecify.annotations.Nullable;

/** The thread that loads a host's layers and computes them, for one chain after the other. */
final class StageThread extends Thread {
  /** Called on this thread. */
  interface Listener {
    void loaded(ChainPlan plan);

    /** A packet was not what the chain's protocol allows, so the stage was closed. */
    void broken(ChainPlan plan, String why);

    void failed(Throwable cause);
  }

  private sealed interface Task {}

  private record Load(ChainPlan plan, int index, boolean recompute, PacketSender sender)
      implements Task {}

  private record Arrived(int from, Packet packet) implements Task {}

  private record WakeUp() implements Task {}

  final BusyShare busy = new BusyShare(System::nanoTime);
  final StageFaults faults = new StageFaults();

  private final LinkedBlockingQueue<Task> tasks = new LinkedBlockingQueue<>();
  private final StageParts parts;
  private final Listener listener;
  private final AtomicLong progress = new AtomicLong();
  private final AtomicLong tokens = new AtomicLong();
  private final Object interrupting = new Object();

  /** The chain that the host belongs to; work for any other is abandoned. */
  private volatile long wanted = Signal.NO_CHAIN;

  private volatile boolean idle = true;
  private volatile boolean loading;
  private volatile boolean ending;
  private @Nullable Stage stage;

  StageThread(String name, StageParts parts, Listener listener) {
    super(name);
    setDaemon(true);
    this.parts = parts;
    this.listener = listener;
  }

  /** Leaves its chain for this one. */
  void load(ChainPlan plan, int index, boolean recompute, PacketSender sender) {
    wanted = plan.id();
    tasks.add(new Load(plan, index, recompute, sender));
  }

  /** Leaves its chain. Layers that are being fetched go on arriving: they may be wanted again. */
  void release() {
    wanted = Signal.NO_CHAIN;
    tasks.add(new WakeUp());
  }

  /** Takes over a packet of a chain. */
  void arrived(int from, Packet packet) {
    Task task = new Arrived(from, packet);
    tasks.add(task);
    if (ending && tasks.remove(task)) {
      packet.close(); // The thread may have ended just before it was added.
    }
  }

  /** Ends without finishing its operation or its download. */
  void end() {
    ending = true;
    release();
    synchronized (interrupting) {
      if (loading) {
        interrupt();
      }
    }
  }

  boolean loading() {
    return loading;
  }

  /** Whether it has work besides loading, which may wait for a download. */
  boolean occupied() {
    return !idle && !loading;
  }

  /** The nanoseconds for which it has used a processor; negative if that is unknown. */
  long processorTime() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    return threads.isThreadCpuTimeSupported() ? threads.getThreadCpuTime(threadId()) : -1;
  }

  /** Rises with each packet, each operation, and each layer within one. */
  long progress() {
    return progress.get();
  }

  /** The tokens whose gradient it has computed. */
  long tokens() {
    return tokens.get();
  }

  @Override
  public void run() {
    try (var _ = ComputeThreads.use(parts.threads())) {
      while (!ending) {
        idle = true;
        Task next = tasks.take();
        idle = false;
        handle(next);
        while (stage != null && !ending && work(stage)) {
          progress.incrementAndGet();
        }
      }
    } catch (Throwable e) {
      if (!ending) {
        listener.failed(e);
      }
    } finally {
      ending = true;
      closeStage();
      for (Task left = tasks.poll(); left != null; left = tasks.poll()) {
        if (left instanceof Arrived a) {
          a.packet().close();
        }
      }
    }
  }

  /** Takes a packet that waits, or else does an operation. Returns false if there is neither. */
  private boolean work(Stage current) throws IOException {
    Task waiting = tasks.poll();
    if (waiting != null) {
      handle(waiting);
      return true;
    }
    faults.thaw(() -> abandoned(current));
    long began = System.nanoTime();
    busy.working(true);
    try {
      Operation done = Cancellation.call(() -> abandoned(current), current::advance);
      if (done == null) {
        return false;
      }
      faults.stretch(began, () -> abandoned(current));
      tokens.addAndGet(done.kind() == Operation.Kind.FORWARD ? 0 : done.unpadded());
      return true;
    } catch (CancellationException e) {
      closeStage();
      return false;
    } catch (IllegalArgumentException e) {
      broken(current, e);
      return false;
    } finally {
      busy.working(false);
    }
  }

  /** The model asks this between its layers, so being asked is a sign of progress. */
  private boolean abandoned(Stage current) {
    progress.incrementAndGet();
    return ending || current.plan().id() != wanted;
  }

  private void handle(Task task) throws IOException {
    if (stage != null && abandoned(stage)) {
      closeStage();
    }
    switch (task) {
      case Load m when m.plan().id() == wanted -> open(m);
      case Arrived m when stage != null -> receive(stage, m);
      case Arrived m -> m.packet().close();
      default -> {}
    }
  }

  private void open(Load m) throws IOException {
    closeStage();
    loading = true;
    try {
      if (ending) {
        return;
      }
      stage = parts.stage(m.plan(), m.index(), m.recompute(), m.sender());
    } finally {
      synchronized (interrupting) {
        loading = false;
      }
    }
    busy.reset();
    listener.loaded(m.plan());
  }

  private void receive(Stage current, Arrived m) {
    faults.thaw(() -> abandoned(current));
    progress.incrementAndGet();
    try {
      current.receive(m.from(), m.packet());
    } catch (IllegalArgumentException e) {
      broken(current, e);
    }
  }

  /** Another host may be to blame, so this one stays in the run. */
  private void broken(Stage current, IllegalArgumentException e) {
    closeStage();
    listener.broken(current.plan(), String.valueOf(e.getMessage()));
  }

  private void closeStage() {
    Stage open = stage;
    stage = null;
    if (open != null) {
      open.close();
    }
  }
}
