package org.estafette.algorithm.scheduler;

/**
 * The tuning constants of a default run, each with its unit and its evidence. Unless a comment says
 * otherwise, a step is one of the fastest worker.
 *
 * <ul>
 *   <li>"Ablation: 6 and 3 %" gives the speedup that is lost without the constant's rule, first for
 *       a GPT of 22,000 parameters and then for one of 68,000, in the simulated case that lost
 *       most. bench/README.md has the method.
 *   <li>"An estimate" marks a value that was not measured.
 *   <li>"For real machines" marks a rule against pauses and cold starts. Simulations have neither,
 *       so only a test shows its effect.
 *   <li>"Frozen" marks a value that the package {@code fixed} uses too, whose results must not
 *       change.
 * </ul>
 *
 * <p>Further constants are in {@code LocalSteps.ByCost}, in {@code AutoProvider} for a worker's
 * first codec, and in {@code RateRules} for the learning rates.
 */
public final class Constants {
  private Constants() {}

  // What a step and an exchange cost.

  /** The weight of the past in the running mean of a step's time, in steps. An estimate; frozen. */
  static final double REMEMBERED_STEPS = 4;

  /** The window for the median time of an exchange. A window of five changed no decision. */
  static final int REMEMBERED_EXCHANGES = 3;

  /**
   * The factor by which chance makes a measured time differ from the usual one. Without this
   * tolerance, the luckiest of 32 equal peers sets the standard for all. Ablation: 64 and 55 %.
   * Frozen.
   */
  public static final double CHANCE = 1.25;

  /**
   * A step time that differs from the running mean by more than this factor replaces that mean. For
   * real machines; frozen.
   */
  static final double USUAL_FACTOR = 3;

  /**
   * A worker joins common rounds only if the relative error of its predicted step time is below
   * this limit. With a limit of 0.125, workers whose steps vary by a tenth were often left out.
   */
  static final double PUNCTUAL = 0.2;

  /** The relative error that is assumed at first. One round counts with at most twice as much. */
  static final double FIRST_ERROR = 0.125;

  /**
   * The tolerated error in a measurement of a step's fixed cost, as a share of the step. Less
   * certain measurements move the estimate less. Ablation: 10 and 6 %.
   */
  static final double ROUGHLY = 0.2;

  /**
   * The decay of the estimated fixed cost with each round on whole batches, so that a wrong
   * estimate does not last. For real machines.
   */
  static final double FADING = 0.98;

  /**
   * A step of up to so many seconds does not prove a worker slow, since it may only have waited for
   * a core. For real machines; frozen.
   */
  static final double BRIEF_STEP = 0.1;

  /**
   * The seconds that a first step or exchange may take while its code is compiled. For real
   * machines; frozen.
   */
  static final double COLD_SECONDS = 4;

  /** The rounds after which a cold start no longer excuses a worker. For real machines; frozen. */
  static final int COLD_ROUNDS = 3;

  // What a worker does next.

  /**
   * The part of a step for which workers wait, rather than take another step or train on a stale
   * model. Ablation with eight equal workers: 41 and 41 %. With a value of 0.6, four workers lose
   * 19 and 19 %.
   */
  public static final double SLACK = 0.25;

  /**
   * The value of a sample falls with this power of the steps in its round, so by 11 % if they
   * double. Small GPTs lost 7 to 12 % per doubling with Muon, and less with AdamW. Ablation: 28 and
   * 38 %.
   */
  static final double COST_OF_LENGTH = 1.0 / 6;

  /**
   * The number of workers at which more samples per round stop paying, as at a critical batch size
   * (arXiv 1812.06162). Ablation: 10 and 10 %.
   */
  static final double CRITICAL_CROWD = 6;

  /** The value of a sample outside the common round, relative to one in it. Ablation: 6 and 3 %. */
  static final double WORTH_IF_LATE = 0.5;

  /** The factor by which a new round length must beat the present one. Ablation: 7 and 8 %. */
  static final double INERTIA = 1.05;

  /**
   * The most steps of a common round, and the most that a useful worker's step may last. An
   * estimate.
   */
  public static final int MOST_STEPS = 10;

  /** The most steps of a round that is stretched for a worker that must take part. An estimate. */
  static final int MOST_STEPS_FOR_ALL = 100;

  /**
   * The fewest rounds that a worker needs in a run to be worth its samples. An estimate; frozen.
   */
  public static final int FEWEST_ROUNDS = 8;

  /**
   * The workers split one batch among them only if the fixed cost of the fastest worker's step is
   * at most this share of the step. An estimate.
   */
  static final double MOST_FIXED_SHARE = 0.5;

  /**
   * A lone worker's round is never shortened below the time of so many exchanges. A round that
   * doubles until an exchange takes {@link #USUAL_SHARE} of it stays below that, and so is never
   * shortened. Frozen.
   */
  public static final double EXCHANGES_OF_A_CUT_ROUND = 7;

  /**
   * The seconds of work that a peer is assigned in advance, which exceed the round trip of a poor
   * link. An estimate; frozen.
   */
  public static final double SECONDS_AHEAD = 1;

  /** The most rounds that a peer is assigned in advance. An estimate; frozen. */
  public static final int MOST_ROUNDS_AHEAD = 16;

  /** A script that trains alone exchanges so many times less often. For real machines; frozen. */
  public static final double RARER_ALONE = 10;

  /**
   * The cap on such a script's exchange cost, in seconds, which keeps its rounds within a second.
   * Frozen.
   */
  public static final double MOST_COST_ALONE = 0.15;

  // The cost of copying parameters to and from a device. Simulated models are too small for these
  // rules, and all of them are frozen.

  /** The copies of a model with fewer parameters count as free. An estimate. */
  public static final long MANY_PARAMETERS = 1 << 23;

  /** Seconds for copying a parameter in both directions, at 4 GB/s. */
  static final double COPY_SECONDS = 2e-9;

  /** The share of a round that an exchange may take: the default of local-steps.share. */
  static final double USUAL_SHARE = 0.3;

  /**
   * The share of a round that copies may take among several workers. It is high because longer
   * rounds learn less; see {@link #COST_OF_LENGTH}.
   */
  static final double SHARE_AMONG_SEVERAL = 0.15;

  /** The share of a round that the copies of a lone worker may take. An estimate. */
  static final double SHARE_ALONE = 0.0075;

  /**
   * Rounds grow for the sake of copies only while the run keeps so many rounds. They grow by
   * doubling, so half as many may remain. An estimate.
   */
  static final int ROUNDS_OF_A_RUN = 256;

  // Compression.

  /**
   * The share of a round that the bytes of an exchange may take. The rest is for latency, and for
   * workers whose steps vary.
   */
  static final double FILL = 0.7;

  /** In short rounds, an exchange in one bit may last so many steps before fragments are sent. */
  static final double ONE_BIT_STEPS = 1.5;

  /**
   * If a rise to more bits is undone within so many exchanges, the pause before the next rise grows
   * by the same factor. For real machines, whose links let short bursts through.
   */
  static final int BRIEF_RISE = 8;

  /**
   * The cost of an overlapped exchange in stale gradients, as a share of its time. An estimate;
   * frozen.
   */
  public static final double COST_OF_HIDDEN = 0.25;

  /**
   * The cycles through all fragments after which a worker may again skip to the fragment that the
   * others send. The interval ensures that it sends every fragment. Ablation of all skipping: 12
   * and 4 %.
   */
  public static final int CYCLES_BETWEEN_JUMPS = 2;

  // Who waits.

  /**
   * A worker helps only if so many of its exchanges fit into the run. With exchanges of 8.6 steps,
   * four machines gain nothing in a run of 1,000 steps.
   */
  static final double FEWEST_EXCHANGES = 160;

  /**
   * Hysteresis: a time must beat its limit by this factor to undo a decision. Ablation: 12 and 9 %.
   */
  static final double MARGIN = 1.2;

  /**
   * A waiting worker pauses for so many of its own steps between two trial steps, so that trials
   * stay below 1 % of all steps. Frozen.
   */
  public static final double STEPS_BETWEEN_TRIALS = 10;

  /**
   * A wait of fewer seconds may be due to a cold start or to the end of the run. For real machines;
   * frozen.
   */
  public static final double NOTABLE_SECONDS = 30;

  /** The seconds of grace before a late round is assigned again. For real machines; frozen. */
  public static final double PATIENCE = 5;

  // The direct exchange, a reduce-scatter and an all-gather among the workers. All constants but
  // the first are for faults and real machines.

  /**
   * Workers exchange directly only below so many bits per parameter. If the server's link has the
   * bandwidth for 8 bits, it needs no relief.
   */
  public static final double DIRECT_BELOW_BITS = 8;

  /** A late slice is awaited for so many times the usual time of a phase. */
  static final double LATE_SLICE = 1.5;

  /** Once half of the sums have arrived, the rest are awaited for this share of the time so far. */
  static final double LATE_SUM = 0.75;

  /** The seconds that are added to every timeout, since a sender may have waited for a core. */
  static final double LEAST_LATE = 0.25;

  /** So many consecutive exchanges must show the same result before it changes a decision. */
  static final int EXCHANGES_IN_A_ROW = 3;

  /**
   * The decay of a worker's failure count with each success. The count is not reset, so that a
   * worker that fails in every second exchange is left out too.
   */
  static final double FORGIVEN = 0.8;

  /**
   * Exchanges for which a worker that has failed is first left out. The pause doubles each time.
   */
  static final int FIRST_PAUSE = 16;

  // Timeouts of peers.

  /**
   * A peer is overdue after two timeouts plus so many times the longest round. An estimate for real
   * machines; frozen.
   */
  public static final int OVERDUE_ROUNDS = 10;

  // How much an update counts.

  /**
   * A step or a round may take so many times as long as the fastest worker's before its weight is
   * discounted as stale. Ablation in a short run with four workers that hang: 33 and 12 %.
   */
  static final double FRESH_STEPS = 4;

  /**
   * A first round may take so many times its planned length, since it begins with a download. The
   * limit also keeps a silent worker from raising the learning rate of a fine-tune. Ablation: 3 and
   * 3 %.
   */
  static final double FIRST_DELAY = 2;

  /**
   * The relative speed by which an unmeasured or suspect worker is weighed. Ablation: 2 and 4 %.
   */
  static final double UNKNOWN_PACE = 0.125;

  /**
   * The cap on the sum of all weights in flight, since a lower agreement cannot be measured. A cap
   * of 1, which is a plain mean, loses 54 and 34 %. Frozen.
   */
  public static final double MOST_WEIGHT = 8;

  /** The shortest window for the mean cosine. With a window of 4, a run did as well. */
  static final int LEAST_COSINES = 16;

  /**
   * This factor times √(tokens of a round / rounds of the run) is about the best learning rate for
   * steps like Adam's. The square roots follow arXiv 2205.10287. Ablation of the outer rate: 9 and
   * 34 %.
   */
  static final double RATE_OF_NOISE = 0.03;

  /**
   * The default learning rates are meant for steps of at least so many tokens, and smaller steps
   * lower the outer rate. Ablation: 8 and 5 %.
   */
  static final double USUAL_STEP_TOKENS = 256;

  /** The floor of the outer rate, which long runs reach. Ablation: 12 and 7 %. */
  static final double LEAST_OUTER_RATE = 1 / 3.0;

  // Long rounds. In a cycle, each fragment of the model is sent once.

  /**
   * Outer momentum gains more than it overshoots in rounds of at least so many steps. Ablation: 8
   * and 11 %.
   */
  static final double LONG_ROUND = 4;

  /**
   * The outer momentum in a run of many cycles. Four machines lose 5 % of their speedup with 0.55,
   * and 11 % with 0.8.
   */
  static final double MOMENTUM = 0.7;

  /** The outer momentum in a run of very few cycles. */
  static final double LEAST_MOMENTUM = 0.4;

  /**
   * A push finally moves the model so many times as far as its weight by agreement says. Four
   * machines lose 4 % of their speedup with a gain of 1 and a higher inner rate, and sixteen lose
   * 20 % with a gain of 2.
   */
  static final double GAIN = 1.3;

  /**
   * A run of at least so many cycles gets the full momentum and gain. In a run of 125 cycles, less
   * of both raises the speedup by 7 %.
   */
  static final double MANY_CYCLES = 250;

  /**
   * The steps of the shortest cycle. Cycles of two steps learn no more than those of eight, and
   * cost four times the processor time.
   */
  static final double SHORTEST_CYCLE = 4;

  /**
   * Cycles grow only in a run that has so many of them per unit of total speed, where the fastest
   * worker has 1. In 2,000 steps, four machines do best with cycles of 8 steps, and sixteen with 4.
   */
  static final double USUAL_CYCLES = 100;

  /**
   * A run takes long rounds only if so many exchanges of the whole model in 2 bits fit into it. An
   * estimate.
   */
  static final double FEWEST_CYCLES = 100;

  /** Steps of a cycle beyond which the workers drift far apart. */
  static final double LONG_CYCLE = 16;

  /**
   * Replaces {@link #FEWEST_CYCLES} for links that need more than a {@link #LONG_CYCLE}. If only
   * 140 exchanges fit, short rounds in one bit gain 5 % more with four guests, and 9 % more with
   * sixteen.
   */
  static final double FEWEST_LONG_CYCLES = 180;

  /** Long rounds pay once a worker's copies take more than this share of a step. An estimate. */
  static final double SHARE_OF_COPIES = 0.025;

  /**
   * All workers take long rounds if those with costly links have this share of the total speed. An
   * estimate.
   */
  static final double COSTLY_SHARE = 0.25;

  /**
   * In a run from random weights, a worker helps only if so many exchanges of the whole model in 2
   * bits fit into the run. The speedup was 1.07 for four machines with 18 exchanges, and 0.97 for
   * sixteen machines with 13.
   */
  static final double FEWEST_BULKS = 20;

  /**
   * In so many first steps from random weights, only a worker with a fast link helps. A run of 60
   * steps lost a third with home connections.
   */
  static final double EARLY_STEPS = 175;
}
