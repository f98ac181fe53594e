/**
 * Decides how much each worker does in a round, who waits, and how much an update counts. The same
 * code serves an asynchronous server, synchronous rounds, and the coordinator of gossip and relay.
 *
 * <h2>A round</h2>
 *
 * <ol>
 *   <li>{@link StepTimes} estimates from past rounds what a worker's step costs. With the cost of
 *       its link, and the parts into which its trainer can divide a batch, that is its {@link
 *       Pace}.
 *   <li>{@link RoundLength} chooses how long the next round lasts. It is one step of the fastest
 *       worker if the others can cut their batches to fit, and a few steps if they cannot, or if
 *       exchanges are slow. The result is a {@link RoundPlan}.
 *   <li>Each worker gets the {@link Work} that fits into that time: fewer steps, or steps on parts
 *       of a batch. The {@code SampleLedger} gives it samples that nobody else has, and takes them
 *       back if the round is lost.
 *   <li>{@link Weights} scales each update by its samples and by the {@link Agreement} between
 *       workers. If rounds are long, {@link LongRoundMomentum} adds outer momentum.
 * </ol>
 *
 * <p>Workers that share a round all go on from the same model, so none of their gradients is stale.
 * That is why common rounds beat plain asynchronous pushes, in which every update has missed about
 * one update of each other worker. Work by speed keeps the waiting short, though it never fits a
 * round exactly.
 *
 * <h2>Links</h2>
 *
 * From the time that each {@link Transfer} took, {@link LinkChoice} makes a {@link LinkPlan}: the
 * bits to send, and whether to train meanwhile. A round then lasts long enough to hide the
 * exchange. A server has a plan for each worker's {@link Link}, which {@link PlannedLinks} follows.
 * Peers have one for all, and {@link SteadyPaces} changes their work together, once a round.
 *
 * <h2>A worker that does not fit</h2>
 *
 * Its smallest work may outlast the round, or its steps may vary too much for any plan. What
 * happens then depends on the {@link Timing}. With an asynchronous server it takes rounds of its
 * own, and its updates count less. It waits only if a step takes so long that it would use up
 * samples and teach nothing. In synchronous rounds, and so among peers, it waits if the round is
 * better without it. In any run, it waits if its exchanges take so long that its updates would come
 * too late.
 *
 * <h2>The invariant</h2>
 *
 * All updates that are in flight at one moment together move the model no farther than one of them
 * would. With the agreement ρ, their weights satisfy ρ·(Σw)² + (1 − ρ)·Σw² ≤ 1. {@link InFlight}
 * keeps that true while workers come and go. If their learning rate already grows with the crowd,
 * as in an asynchronous fine-tune, ρ counts as 1; see {@link OptimizerLimits}.
 *
 * <h2>Where to begin</h2>
 *
 * {@link Scheduler} is what servers and peers call, and {@link SampleScheduler} joins the parts
 * above. The package {@code legacy} has the other implementation, so no caller asks which kind of
 * run it serves. A server shows the scheduler its {@link ScheduledWorkers}, and a synchronous round
 * is a list of {@link Contribution}s.
 *
 * <p>Some rules of a default run lie with the callers. A server keeps the deadline in {@code
 * CommonRound}, times links in {@code Timings} and {@code WorkerCodec}, tries waiting workers in
 * {@code SlowWorkers}, and shares out the last steps in {@code FinishTogether}. Among peers, {@code
 * PeerLines} judges links by their probes, and {@code PeerMembership} leaves workers out and calls
 * them back.
 *
 * <p>Allowed here: messages, pace. Not allowed: servers, peers, models, clocks.
 */
@NullMarked
package org.estafette.algorithm.scheduler;

import org.jspecify.annotations.NullMarked;
