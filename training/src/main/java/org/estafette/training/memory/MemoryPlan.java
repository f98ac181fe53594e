package org.estafette.training.memory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.estafette.device.Device;
import org.estafette.device.ProcessMemory;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.engine.Engine;
import org.estafette.training.exchange.Exchange;
import org.estafette.training.machine.ConfiguredThreads;
import org.estafette.training.machine.DeviceCosts;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.model.RunSize;

/**
 * Adds up what the parts of a run hold, for each size that {@link MemoryFit} asks about. That is
 * done before they start: the kernel would kill them one by one, without a message.
 */
public final class MemoryPlan {
  /** What a JVM adds once the data is read: classes, compiled code, stacks and Aeron's buffers. */
  static final long JVM_LATER = 150_000_000;

  /** The packed tiles of a thread's matrix products; for a small model, a byte per parameter. */
  static final long THREAD_SCRATCH = 8_000_000;

  /**
   * What a run's parts hold at one size.
   *
   * @param worker with its exchange
   * @param parameters of the model without adapters
   */
  public record Holders(
      Engine.Memory engine, Footprint worker, Exchange exchange, long parameters) {
    /** {@code slowLink} is whether the link to the server may turn out to be slow. */
    public static Holders of(Engine engine, Exchange exchange, boolean slowLink) {
      Engine.Memory memory = engine.memory();
      return new Holders(
          memory,
          memory.worker().plus(exchange.workerFootprint(engine.site(), slowLink)),
          exchange,
          exchange.setup().model().base().parameters());
    }
  }

  /**
   * The state of a machine.
   *
   * @param held bytes that this process holds already, with the data and the tokenizer
   * @param available bytes that it can still get
   * @param gpus among which the workers are divided; 0 on the CPU
   * @param gpuFree bytes that are free on one of them
   * @param shared whether the GPU's memory is a part of main memory, as on a Mac
   */
  public record Machine(
      int processors, long held, long available, int gpus, long gpuFree, boolean shared) {

    public static Machine here(WorkerDevices devices) {
      Device first = devices.of(0);
      return new Machine(
          ConfiguredThreads.processors(),
          ProcessMemory.held(),
          ProcessMemory.available(),
          first.name().equals("cpu") ? 0 : devices.count(),
          first.freeBytes(),
          false);
    }

    /** What a run may use of it. */
    public MemoryNeed room(RunConfig config) {
      long limit = config.device().memory();
      long all = available == Long.MAX_VALUE ? Long.MAX_VALUE : available + held;
      return new MemoryNeed(limit > 0 ? limit : all, gpuFree);
    }
  }

  /** The cause of a refusal for lack of memory. */
  public static final class Shortage extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean partFits;
    private final boolean ofLimit;

    Shortage(boolean partFits, MemoryEstimate least) {
      super("too little memory", null, false, false);
      this.partFits = partFits;
      this.ofLimit = least.exceedsLimit();
    }

    /** Whether {@code compute.memory} is too low, so that freeing memory would not help. */
    public boolean ofLimit() {
      return ofLimit;
    }

    /** Whether the machine could hold a part of the model instead. */
    public boolean partFits() {
      return partFits;
    }
  }

  private final RunConfig config;
  private final Processors processors;
  private final Placement placement;
  private final Machine machine;
  private final Function<RunSize, Holders> holders;
  private final Map<RunSize, Holders> known = new HashMap<>();
  private final RunSize wanted;
  private final MemoryNeed room;

  /** {@code holders} gives what the run holds at each size. */
  public MemoryPlan(
      RunConfig config,
      Processors processors,
      Placement placement,
      Machine machine,
      Function<RunSize, Holders> holders) {
    this.config = config;
    this.processors = processors;
    this.placement = placement;
    this.machine = machine;
    this.holders = holders;
    this.wanted = RunSize.of(config.model(), placement.workers().count());
    this.room = machine.room(config);
  }

  public RunSize wanted() {
    return wanted;
  }

  /** The size with which the run fits; empty if there is none. */
  public Optional<RunSize> choose() {
    holders(wanted); // A fault of the run as it is must not pass for a lack of memory.
    return new MemoryFit(this::need, room).choose(wanted, placement.allowed());
  }

  /** The size that needs least. */
  public RunSize smallest() {
    return new MemoryFit(this::need, room).smallest(wanted, placement.allowed());
  }

  private MemoryNeed need(RunSize size) {
    try {
      return estimate(size).need();
    } catch (IllegalArgumentException | ConfigException e) {
      return MemoryNeed.ENDLESS; // For example adapters for a model that cannot have any.
    }
  }

  private Holders holders(RunSize size) {
    return known.computeIfAbsent(size.withWorkers(wanted.workers()), holders);
  }

  /** Whether a server without workers has to stream the frozen base for its validation. */
  public boolean streams(RunSize size) {
    Holders parts = holders(size);
    return placement.server()
        && size.workers() == 0
        && parts.engine().streamed().bytes() < parts.engine().shared().bytes()
        && !estimate(size, parts.engine().shared()).need().fits(room);
  }

  public MemoryEstimate estimate(RunSize size) {
    return estimate(
        size, streams(size) ? holders(size).engine().streamed() : holders(size).engine().shared());
  }

  private MemoryEstimate estimate(RunSize size, Footprint shared) {
    Holders parts = holders(size);
    int workers = size.workers();
    int children = placement.processes() ? workers : 0;
    Footprint validator = validator(parts);
    Footprint all =
        inJvms(shared.plus(parts.engine().loss()), 1 + children)
            .plus(parts.worker().times(workers))
            .plus(validator)
            .plus(exchange(parts.exchange(), workers))
            .plus(fixed(workers, parts));
    boolean limited = config.device().memory() > 0;
    if (machine.gpus() == 0) {
      return new MemoryEstimate(all, new MemoryNeed(all.bytes(), 0), room, limited);
    }
    // The first GPU has most workers and the validator, and every process opens it.
    long gpu =
        shared.bytes(Place.DEVICE) * (1 + Math.ceilDiv(children, machine.gpus()))
            + parts.worker().bytes(Place.DEVICE) * Math.ceilDiv(workers, machine.gpus())
            + validator.bytes(Place.DEVICE)
            + children * DeviceCosts.PROCESS;
    long host = all.bytes() - all.bytes(Place.DEVICE) + (machine.shared() ? gpu : 0);
    return new MemoryEstimate(all, new MemoryNeed(host, gpu), room, limited);
  }

  private Footprint validator(Holders parts) {
    if (!placement.validates()) {
      return placement.server() ? parts.engine().scorer() : Footprint.NONE;
    }
    long bytes = parts.exchange().setup().vectorBytes();
    return parts
        .engine()
        .scorer()
        .plus(Footprint.of("validation", "the coordinator's model", Place.HOST, bytes));
  }

  private Footprint exchange(Exchange servers, int workers) {
    if (!placement.server()) {
      return servers.nodeFootprint(workers);
    }
    if (workers == 0) {
      return servers.footprint(0, config.workers().count());
    }
    return placement.processes()
        ? servers.processesFootprint(workers)
        : servers.footprint(workers, 0);
  }

  /** What hardly grows with the model. */
  private Footprint fixed(int workers, Holders parts) {
    int children = placement.processes() ? workers : 0;
    int threads =
        processors.threadsOfAll(workers, machine.processors())
            + children * processors.threadsOfEach(workers, machine.processors());
    int servers = children > 0 && placement.server() ? parts.exchange().serverProcesses() : 0;
    return jvms(
        machine, 1 + children + servers + placement.moreJvms(), threads, parts.parameters());
  }

  /** So many JVMs that have read the data, and all their compute threads. */
  public static Footprint jvms(Machine machine, int count, int threads, long parameters) {
    long scratch = Math.min(THREAD_SCRATCH, parameters);
    Footprint jvm =
        Footprint.of("JVM", "data, tokenizer and loaded code", Place.HOST, machine.held())
            .plus(Footprint.of("JVM", "reserve for code and buffers", Place.HOST, JVM_LATER))
            .plus(Footprint.of("JVM", "libraries", Place.FILE, ProcessMemory.LIBRARIES));
    return inJvms(jvm, count)
        .plus(Footprint.of("threads", "scratch space", Place.HOST, threads * scratch));
  }

  /** Processes share the pages of a file, and nothing else. */
  public static Footprint inJvms(Footprint one, int jvms) {
    return new Footprint(
        one.items().stream()
            .map(i ->
                i.place() == Place.FILE
                    ? i
                    : new Footprint.Item(i.holder(), i.purpose(), i.place(), i.bytes() * jvms))
            .toList());
  }

  /**
   * Says what would fit, if {@link #choose} finds nothing.
   *
   * @param inPart the options with which the machine would hold only a part of the model, and what
   *     they do; empty for none
   */
  public ConfigException refusal(String inPart) {
    MemoryFit fit = new MemoryFit(this::need, room);
    RunSize least = fit.smallest(wanted, placement.allowed());
    List<String> options =
        new ArrayList<>(fit.alternatives(wanted, placement.allowed(), placement.possible()));
    threadsThatFit(least).ifPresent(threads -> options.addFirst("--threads " + threads));
    if (!inPart.isEmpty()) {
      options.add(inPart);
    }
    long all = holders(least).parameters();
    long parameters =
        fit.parametersThatFit(least, all, fixed(least.workers(), holders(least)).bytes());
    StringBuilder text =
        new StringBuilder(who(least.workers()) + " at least " + estimate(least).shortage());
    if (!options.isEmpty()) {
      text.append("; it would fit with ").append(String.join(", or with ", options));
    }
    if (placement.possible().contains(Saving.CONTEXT) && parameters >= 1_000_000) {
      text.append(
          Texts.format(
              "; with these settings, a model of about %,d million parameters would fit",
              parameters / 1_000_000));
    } else if (options.isEmpty()) {
      boolean limited = config.device().memory() > 0;
      text.append(limited ? "; raise that limit" : "; the run needs a machine with more memory");
    }
    return new ConfigException(text.toString(), new Shortage(!inPart.isEmpty(), estimate(least)));
  }

  /** A container with little memory may see all cores of a large machine. */
  private OptionalInt threadsThatFit(RunSize size) {
    int now = processors.threadsOfEach(size.workers(), machine.processors());
    return IntStream.iterate(now / 2, threads -> threads > 0, threads -> threads / 2)
        .filter(threads ->
            new MemoryPlan(
                    config, processors.withThreads(threads), placement, machine, this::holders)
                .need(size)
                .fits(room))
        .findFirst();
  }

  private String who(int workers) {
    if (workers == 0) {
      return "the server needs";
    }
    String count = workers == 1 ? "1 worker" : workers + " workers";
    if (placement.server()) {
      return count
          + (config.withoutServer() ? " and the coordinator need" : " and the server need");
    }
    return count + (workers == 1 ? " needs" : " need");
  }
}
