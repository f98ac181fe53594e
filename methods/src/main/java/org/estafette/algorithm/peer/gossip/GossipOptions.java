package org.estafette.algorithm.peer.gossip;

/**
 * The arguments of {@link GossipMethods}; each method's class explains its own.
 *
 * @deprecated use a method's constructor
 */
@Deprecated
public sealed interface GossipOptions {
  String name();

  sealed interface Base extends GossipOptions {}

  record Dp(boolean overlap) implements Base {
    @Override
    public String name() {
      return "dp-sgd";
    }
  }

  record Corrected(boolean lazy) implements Base {
    @Override
    public String name() {
      return lazy ? "exact-diffusion" : "d2";
    }
  }

  record Tracked() implements Base {
    @Override
    public String name() {
      return "gradient-tracking";
    }
  }

  record Push(ExponentialGraph graph) implements GossipOptions {
    @Override
    public String name() {
      return "sgp";
    }
  }

  record Sum(boolean weighted) implements GossipOptions {
    @Override
    public String name() {
      return "push-sum";
    }
  }

  record AsyncSum(boolean weighted) implements GossipOptions {
    @Override
    public String name() {
      return "async-push-sum";
    }
  }

  record Power(int rank, int iterations, long seed) implements GossipOptions {
    @Override
    public String name() {
      return "powergossip";
    }
  }

  record QuasiGlobal(QuasiGlobalForm form, double mu, GossipOptions around)
      implements GossipOptions {
    @Override
    public String name() {
      return "qg";
    }
  }

  record QuasiGlobalAdaptive(double beta1, double beta2, GossipOptions around)
      implements GossipOptions {
    @Override
    public String name() {
      return "qg-adam";
    }
  }

  record Controlled(double fraction, int most, Base around) implements GossipOptions {
    @Override
    public String name() {
      return "consensus-control";
    }
  }
}
