package org.estafette.training.run;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.estafette.algorithm.data.Dataset;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.engine.Engine;
import org.estafette.training.engine.JavaEngine;
import org.estafette.training.exchange.CentralExchange;
import org.estafette.training.exchange.DecentralizedExchange;
import org.estafette.training.exchange.Exchange;
import org.estafette.training.exchange.Protection;
import org.estafette.training.feed.Feed;
import org.estafette.training.feed.StepBudget;
import org.estafette.training.machine.ConfiguredThreads;
import org.estafette.training.machine.ProcessUsage;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.memory.LeastMemory;
import org.estafette.training.memory.LocalHosts;
import org.estafette.training.memory.MachinePlan;
import org.estafette.training.memory.MemoryEstimate;
import org.estafette.training.memory.WorkerNeed;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.reward.RunRewards;
import org.estafette.training.score.RewardProcess;

/**
 * The parts that {@link RunBuilder} has built from a plan. All workers of a node share them.
 *
 * @param config the plan's, and the one to record; later also with the node's own address
 * @param rewards empty unless the run learns from them here
 * @param functions runs the functions among rewards and scores
 * @param protection what protects the workers, with the account of what the run has spent
 * @param devices on which this machine computes
 * @param machine how the run fits into this machine; empty if that was not asked
 * @param leastOfWorker what one worker needs with every saving
 * @param ofExtensions see {@link #part}
 */
public record RunParts(
    RunConfig config,
    RunPlan plan,
    Feed feed,
    Optional<RunRewards> rewards,
    RewardProcess functions,
    ConfiguredModel model,
    Engine engine,
    Exchange exchange,
    Protection protection,
    WorkerDevices devices,
    Optional<MachinePlan> machine,
    ConfiguredThreads threads,
    ProcessUsage usage,
    Supplier<WorkerNeed> leastOfWorker,
    Map<Class<?>, Object> ofExtensions,
    RefCount users)
    implements AutoCloseable {
  /**
   * The same parts with the node's own address and keys. No part depends on them, and keys in the
   * run's folder exist only after the parts. Closing either closes both.
   */
  public RunParts listeningAs(RunConfig withAddress) {
    return new RunParts(
        withAddress,
        plan,
        feed,
        rewards,
        functions,
        model,
        engine,
        exchange,
        protection,
        devices,
        machine,
        threads,
        usage,
        leastOfWorker,
        ofExtensions,
        users);
  }

  public Dataset dataset() {
    return feed.dataset();
  }

  /** The length of the run in local steps. */
  public StepBudget budget() {
    return feed.budget();
  }

  /** The exchange of a run that has a server. */
  public CentralExchange servers() {
    return (CentralExchange) exchange;
  }

  /** The exchange of a run that has none. */
  public DecentralizedExchange peers() {
    return (DecentralizedExchange) exchange;
  }

  /**
   * The built-in engine, for what only that can do.
   *
   * @throws ConfigException if the run has another
   */
  public JavaEngine javaEngine() {
    if (engine instanceof JavaEngine builtIn) {
      return builtIn;
    }
    throw new ConfigException(
        "this command with "
            + plan.engine().terms().setting().apply(config)
            + " (expected a run of the built-in engine)");
  }

  /** Whether this machine cannot compute the model, so that a node has to validate for it. */
  public boolean nodesValidate() {
    return !engine.scores() && plan.engine() != EngineKind.SCRIPT;
  }

  /** A part of an extension, which is made when it is first asked for. It is not closed. */
  public <T> T part(Class<T> type, Supplier<T> make) {
    return type.cast(ofExtensions.computeIfAbsent(type, _ -> make.get()));
  }

  /** What extensions want the user to know before these parts train. */
  public List<Notice> cautions() {
    return Extensions.gather(RunExtension.class, e -> e.cautions(this)).toList();
  }

  /** The hosts that this machine starts in place of workers. */
  public Optional<LocalHosts> localHosts() {
    return machine.flatMap(MachinePlan::hosts);
  }

  /** What a node must have at least, for those that have yet to fetch the model. */
  public LeastMemory leastMemory() {
    return LeastMemory.of(leastOfWorker.get(), devices.gpus(1).isEmpty());
  }

  /** What the run needs on this machine, if it was fitted into it. */
  public Optional<MemoryEstimate> memory() {
    return machine.map(MachinePlan::memory);
  }

  public TrainingOverview overview() {
    return new TrainingOverview(this);
  }

  /** Opens the folder {@code checkpoints/} of the named run, which keeps {@code keep} of them. */
  public StateCheckpoints checkpoints(Path folder, int keep, String run) throws IOException {
    return new StateCheckpoints(folder, keep, run, this);
  }

  /** Keeps the parts open until {@link #close} has been called once more. */
  public RunParts retain() {
    users.retain();
    return this;
  }

  @Override
  public void close() {
    users.release();
  }
}
