/**
 * The rules of a default run, for an asynchronous server, for synchronous rounds, and for gossip
 * and relay. A {@link Roster} decides what each worker does, and a {@link Weighting} how much its
 * update counts. {@link Constants} has the numbers. A step is one of the fastest worker.
 *
 * <ol>
 *   <li><b>Costs.</b> {@link StepTimes} estimates a worker's step on a batch of any size, and
 *       {@link LinkTimes} its exchange, including processor time. Together they are its {@link
 *       Pace}.
 *   <li><b>Compression.</b> A {@link Link} takes the most bits whose transfer is short, and
 *       overlaps an exchange of more than a quarter of a step. If that still costs much, a run from
 *       random weights takes {@link LongRounds}, in which all workers send fragments of the model
 *       in turn. A server's workers have {@link OwnLinks}; peers send whole models over one {@link
 *       SharedLink}. Until its link is measured, a server's worker picks a codec itself, and offers
 *       its initial parameters as a base, so that it need not download a whole model.
 *   <li><b>Round length.</b> {@link RoundLength} rates a few lengths, and takes the one with which
 *       the run learns fastest. That is one step if the other workers can cut their batches to fit,
 *       and more if they cannot, or if exchanges or {@linkplain CopyCost copies} are slow. If the
 *       user chose no batch size, the workers split one batch. Workers in a common round go on from
 *       the same model, so none of their gradients is stale.
 *   <li><b>Assignment.</b> Each worker gets an {@link Offer} of the steps, or parts of batches,
 *       that fit into the round. With an asynchronous server, a worker that is too slow or too
 *       irregular takes rounds of its own. A lone worker's rounds are kept short while a newcomer
 *       is expected, and end when it joins.
 *   <li><b>Waiting.</b> A worker gets a {@link Wait}, with the reason that users read, if its step
 *       or its exchange takes so long that it would use up samples and teach nothing. In
 *       synchronous rounds, and so among peers, it waits if the round is better without it. A peer
 *       also waits if the graph is full. Trial steps show when a worker may return, for which it
 *       must beat the limit by a margin. A worker with data of its own never waits.
 *   <li><b>Weights.</b> {@link Weights} scales an update by its samples, its staleness and the
 *       {@link Agreement} ρ between workers. All updates that are {@link InFlight} at one moment
 *       then satisfy ρ·(Σw)² + (1 − ρ)·Σw² ≤ 1, so together they move the model no farther than one
 *       would. If the learning rate grows with the number of workers, as in an asynchronous
 *       fine-tune, ρ counts as 1. An outer rate below 1 averages out the noise of small batches,
 *       and a server adds momentum to long rounds.
 * </ol>
 *
 * <h2>What the callers add</h2>
 *
 * The {@code SampleLedger} gives each round samples that nobody else has, and takes them back if
 * the round is lost. An asynchronous server awaits a late push for a quarter of the {@code
 * CommonRound}. It gives the last steps to whoever delivers them first ({@code FinishTogether}),
 * and has {@code IdleWorkers} repeat rounds that hold up the end. A synchronous server gives up on
 * a late worker whose link is not measured yet. Peers get their work and weights together, once a
 * round ({@link SteadyPaces}).
 *
 * <p>The package {@code fixed} has the other roster and weightings, so no caller asks which kind of
 * run it serves. {@code DecisionsTest} records what both decide.
 *
 * <p>Allowed here: messages, pace. Not allowed: servers, peers, models, clocks.
 */
@NullMarked
package org.estafette.algorithm.scheduler;

import org.jspecify.annotations.NullMarked;
