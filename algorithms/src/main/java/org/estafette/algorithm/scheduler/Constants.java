package org.estafette.algorithm.scheduler;

/**
 * The numbers in the rules of a default run, each with its unit and its evidence. A step is one of
 * the fastest worker, unless it says otherwise.
 *
 * <p>Two percentages are the loss of speedup without the rule, for GPTs of 22,000 and 68,000
 * parameters, in the simulation that lost most. bench/README.md has the method. A number "for real
 * machines" meets pauses and cold starts, which simulations lack, so only a test shows what it
 * does. The package {@code fixed} uses those that are marked "frozen" too, and the results of its
 * methods must not change.
 *
 * <p>The packages below this one keep their own: {@code LocalSteps.ByCost}, and {@code
 * AutoProvider} for a worker's first codec. {@code RateRules} has the learning rates.
 */
public final class Constants {
  private Constants() {}

  // What a step and an exchange cost.

  /**
   * Steps that a worker's earlier rounds count as, in the mean of its step. An estimate; frozen.
   */
  static final double REMEMBERED_STEPS = 4;

  /** Exchanges of which the median counts, since one may be a pause. Five changed no decision. */
  static final int REMEMBERED_EXCHANGES = 3;

  /**
   * The factor by which chance makes a measured time differ from the usual one. If the luckiest of
   * 32 equal peers sets the standard instead, they lose 64 and 55 %. Frozen.
   */
  public static final double CHANCE = 1.25;

  /** A step that changes by a larger factor replaces the mean. For real machines; frozen. */
  static final double USUAL_FACTOR = 3;

  /**
   * The share of its time by which a step must be predictable in a common round. With 0.125, steps
   * that vary by a tenth often fall out of it.
   */
  static final double PUNCTUAL = 0.2;

  /** That share before it is measured. One step counts with at most twice as much. */
  static final double FIRST_ERROR = 0.125;

  /** The harmless error in the share of a step that a smaller batch does not save: 10 and 6 %. */
  static final double ROUGHLY = 0.2;

  /** What is left of that share after a whole batch, so that errors pass. For real machines. */
  static final double FADING = 0.98;

  /** Seconds for which a step may only have waited for a core. For real machines; frozen. */
  static final double BRIEF_STEP = 0.1;

  /** Seconds that anything may take while its code is compiled. For real machines; frozen. */
  static final double COLD_SECONDS = 4;

  /** The rounds until a worker is warm, or else slow or dead. For real machines; frozen. */
  static final int COLD_ROUNDS = 3;

  // What a worker does next.

  /**
   * Steps for which workers rather wait than take another step or train on a stale model. Eight
   * equal workers lose 41 and 41 % without it, and four lose 19 and 19 % if they wait for 0.6
   * steps.
   */
  public static final double SLACK = 0.25;

  /**
   * A sample's worth falls with this power of the round's steps, so by 11 % if they double. Small
   * GPTs lost 7 to 12 % with Muon, and less with AdamW. Without it: 28 and 38 %.
   */
  static final double COST_OF_LENGTH = 1.0 / 6;

  /**
   * Workers at which the gain of long rounds levels off, because their updates repeat each other
   * (arXiv 1812.06162): 10 and 10 %.
   */
  static final double CRITICAL_CROWD = 6;

  /** The worth of a sample that misses its round, where a fresh one has 1: 6 and 3 %. */
  static final double WORTH_IF_LATE = 0.5;

  /** The factor by which another length of round must beat the present one: 7 and 8 %. */
  static final double INERTIA = 1.05;

  /** Steps of the longest round, and of the slowest step that is still of use. An estimate. */
  public static final int MOST_STEPS = 10;

  /** Steps of the longest round for the sake of a worker that must take part. An estimate. */
  static final int MOST_STEPS_FOR_ALL = 100;

  /** Rounds that every worker gets in a run, or it only uses up samples. An estimate; frozen. */
  public static final int FEWEST_ROUNDS = 8;

  /** If a smaller batch leaves a larger share of a step, the crowd shares no batch. An estimate. */
  static final double MOST_FIXED_SHARE = 0.5;

  /**
   * Exchanges that a lone worker's round lasts even if it is cut. A round that doubles until an
   * exchange is its {@link #USUAL_SHARE} is never longer, and so is never cut. Frozen.
   */
  public static final double EXCHANGES_OF_A_CUT_ROUND = 7;

  /**
   * Seconds of work that a peer is dealt ahead: over a poor link's round trip. An estimate; frozen.
   */
  public static final double SECONDS_AHEAD = 1;

  /** The most rounds that a peer is dealt ahead. An estimate; frozen. */
  public static final int MOST_ROUNDS_AHEAD = 16;

  /** The factor by which a lone script exchanges more rarely. For real machines; frozen. */
  public static final double RARER_ALONE = 10;

  /**
   * Seconds that its exchange counts as at most, which keeps its rounds within a second. Frozen.
   */
  public static final double MOST_COST_ALONE = 0.15;

  // What a worker's copies cost. Simulated models are too small to meet these; all are frozen.

  /** Fewer parameters are copied too quickly to matter. An estimate. */
  public static final long MANY_PARAMETERS = 1 << 23;

  /** Seconds for copying a parameter in both directions, at 4 GB/s. */
  static final double COPY_SECONDS = 2e-9;

  /** The share of a round that an exchange may take: the default of local-steps.share. */
  static final double USUAL_SHARE = 0.3;

  /** The share that copies may take. Longer rounds learn less; see {@link #COST_OF_LENGTH}. */
  static final double SHARE_AMONG_SEVERAL = 0.15;

  /** The same for a lone worker, which has nobody to merge with. An estimate. */
  static final double SHARE_ALONE = 0.0075;

  /** Rounds of a run that copies must leave; doubling may halve them. An estimate. */
  static final int ROUNDS_OF_A_RUN = 256;

  // How many bits it sends.

  /**
   * The share of a round that the bytes of an exchange may take. The rest is for latency, and for
   * workers whose steps vary.
   */
  static final double FILL = 0.7;

  /** Steps that one bit may take in short rounds, beyond which fragments travel. */
  static final double ONE_BIT_STEPS = 1.5;

  /**
   * Exchanges within which giving up more bits shows them to be a mistake, and the factor on the
   * pause until the next try. For real machines, whose lines let short bursts through.
   */
  static final int BRIEF_RISE = 8;

  /** Seconds that a second of overlapped exchange costs in stale gradients. An estimate; frozen. */
  public static final double COST_OF_HIDDEN = 0.25;

  /**
   * Turns of all fragments after which a worker may jump to the others' fragment again, so that it
   * sends all of them. Without any jumps: 12 and 4 %.
   */
  public static final int CYCLES_BETWEEN_JUMPS = 2;

  // Who waits.

  /**
   * Exchanges that must fit into a run for a worker to help. At 8.6 steps each, four machines gain
   * nothing in 1,000 steps.
   */
  static final double FEWEST_EXCHANGES = 160;

  /** The factor by which a time must beat its limit to undo a decision: 12 and 9 %. */
  static final double MARGIN = 1.2;

  /** Its own steps that a worker waits between trials, to take below 1 % of all steps. Frozen. */
  public static final double STEPS_BETWEEN_TRIALS = 10;

  /** Seconds that a wait may be due to a cold start or the end. For real machines; frozen. */
  public static final double NOTABLE_SECONDS = 30;

  /** Seconds of grace before a late round is repeated. For real machines; frozen. */
  public static final double PATIENCE = 5;

  // When workers exchange directly. All but the first are for faults and real machines.

  /** Bits below which a link is worth sparing. With 8, the server's line is short enough. */
  public static final double DIRECT_BELOW_BITS = 8;

  /** The factor on the usual time of a phase for which a late slice is awaited. */
  static final double LATE_SLICE = 1.5;

  /** The share of the time in which half of the sums came, for which the others are awaited. */
  static final double LATE_SUM = 0.75;

  /** Seconds for which anything is awaited beyond that, since it may have waited for a core. */
  static final double LEAST_LATE = 0.25;

  /** Exchanges in a row in which the same must happen before it is taken for more than chance. */
  static final int EXCHANGES_IN_A_ROW = 3;

  /** What is left of failures after a success, so that one in every second exchange counts too. */
  static final double FORGIVEN = 0.8;

  /**
   * Exchanges for which a worker that has failed is first left out. The pause doubles each time.
   */
  static final int FIRST_PAUSE = 16;

  // When a peer is given up. All are estimates for real machines.

  /** The longest rounds, beyond two timeouts, after which a peer is overdue. Frozen. */
  public static final int OVERDUE_ROUNDS = 10;

  // How much an update counts.

  /**
   * Steps that a step or a round may be late without being stale. If late rounds keep their weight,
   * a short run with four workers that hang loses 33 and 12 %.
   */
  static final double FRESH_STEPS = 4;

  /**
   * The factor by which a first round may be late, since it begins with a download: 3 and 3 %. It
   * also keeps a silent worker from raising the rate of a fine-tune.
   */
  static final double FIRST_DELAY = 2;

  /** The speed of a worker that has yet to prove useful, where the fastest has 1: 2 and 4 %. */
  static final double UNKNOWN_PACE = 0.125;

  /**
   * The most that all updates in flight weigh together, since a lower agreement cannot be measured.
   * With 1, which is a plain mean: 54 and 34 %. Frozen.
   */
  public static final double MOST_WEIGHT = 8;

  /** The fewest cosines of which the agreement is the mean. With 4, a run did as well. */
  static final int LEAST_COSINES = 16;

  /**
   * Times √(tokens of a round / rounds of the run), this is about the best rate for steps like
   * Adam's. The roots are those of arXiv 2205.10287. Without an outer rate: 9 and 34 %.
   */
  static final double RATE_OF_NOISE = 0.03;

  /** Tokens of the smallest step for which the default learning rates are meant: 8 and 5 %. */
  static final double USUAL_STEP_TOKENS = 256;

  /** The least outer rate, which long runs reach: 12 and 7 %. */
  static final double LEAST_OUTER_RATE = 1 / 3.0;

  // Long rounds.

  /** Steps of a round from which outer momentum gains more than it overshoots: 8 and 11 %. */
  static final double LONG_ROUND = 4;

  /** That momentum in a run of many cycles. With 0.55 or 0.8, four machines lose 5 or 11 %. */
  static final double MOMENTUM = 0.7;

  /** That momentum in a run of very few cycles. */
  static final double LEAST_MOMENTUM = 0.4;

  /**
   * The factor by which a push moves the model farther than its weight by agreement. Four machines
   * lose 4 % with 1 and a higher inner rate, and sixteen lose 20 % with 2.
   */
  static final double GAIN = 1.3;

  /** Cycles of a run from which momentum and gain are full. With 125, less of both gains 7 %. */
  static final double MANY_CYCLES = 250;

  /**
   * Steps of the shortest cycle, in which each fragment has one turn. Two steps learn no more than
   * eight, and cost the processors four times as much.
   */
  static final double SHORTEST_CYCLE = 4;

  /**
   * The cycles that a run should have for each unit of its crowd's speed, before they get longer.
   * In 2,000 steps, four machines do best with cycles of 8 steps, and sixteen with 4.
   */
  static final double USUAL_CYCLES = 100;

  /**
   * Exchanges of the whole model in 2 bits that must fit into a run of long rounds. An estimate.
   */
  static final double FEWEST_CYCLES = 100;

  /** Steps of a cycle beyond which the workers drift far apart. */
  static final double LONG_CYCLE = 16;

  /**
   * Those exchanges, if they need a longer cycle. With 140, four and sixteen guests gain 5 and 9 %
   * more from short rounds in one bit.
   */
  static final double FEWEST_LONG_CYCLES = 180;

  /** The share of a step from which a worker's copies are worth long rounds. An estimate. */
  static final double SHARE_OF_COPIES = 0.025;

  /** The share of the crowd's speed for whose links all workers take long rounds. An estimate. */
  static final double COSTLY_SHARE = 0.25;

  /**
   * Exchanges of the whole model in 2 bits that must fit into a run from random weights, for a
   * worker to help. With 18, four machines gained 1.07, and with 13, sixteen gained 0.97.
   */
  static final double FEWEST_BULKS = 20;

  /**
   * Steps from random weights in which only a fast line helps. In 60, a home's line lost a third.
   */
  static final double EARLY_STEPS = 175;
}
