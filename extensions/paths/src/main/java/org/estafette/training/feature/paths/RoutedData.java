package org.estafette.training.feature.paths;

import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Routing;
import org.estafette.algorithm.path.PathShape;
import org.estafette.algorithm.path.Router;
import org.estafette.algorithm.path.modules.RouterFit;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.SettledData;

/** Divides a run's data among its paths. */
public final class RoutedData {
  private RoutedData() {}

  /** A new run fits its own router, even if its file is a copy of another run's. */
  public static SettledData withoutRouter(SettledData data) {
    RunConfig config = data.config();
    return PathsSection.of(config).router().isEmpty() || config.isSet(PathsSection.ROUTER_KEY)
        ? data
        : new SettledData(
            config.withDerived(PathsSection.ROUTER_KEY, "", "a new run fits its own router"),
            data.dataset());
  }

  /**
   * The data with a shard for each path, if the run has paths. The router is fitted and added to
   * the configuration, unless that has one.
   *
   * @param data with one shard
   */
  public static SettledData routed(SettledData data) {
    RunConfig config = data.config();
    PathsSection paths = PathsSection.of(config);
    PathShape shape = paths.shape().orElse(null);
    if (shape == null) {
      return data;
    }
    Dataset whole = data.dataset();
    if (paths.router().isEmpty()) {
      int prefix = paths.prefix() > 0 ? paths.prefix() : RouterFit.prefix(whole);
      Router fitted =
          RouterFit.fit(whole, shape.paths(), prefix, config.model().context(), config.seed());
      config =
          config.withDerived(
              PathsSection.ROUTER_KEY, fitted.encode(), "fitted to the training data");
    }
    Router router = router(config);
    return new SettledData(
        config, Routing.route(whole, shape.paths(), router.passage(), router::route), data.run());
  }

  static Router router(RunConfig config) {
    Router router = Router.decode(PathsSection.of(config).router());
    int prefix = PathsSection.of(config).prefix();
    if (router.paths() != PathsSection.of(config).shape().orElseThrow().paths()
        || (prefix > 0 && prefix != router.prefix())) {
      throw ConfiguredPaths.refusal(
          config,
          Texts.format(
              "a router that was fitted for %s paths and paths.prefix = %s (expected the values"
                  + " that the run began with)",
              router.paths(), router.prefix()));
    }
    return router;
  }
}
