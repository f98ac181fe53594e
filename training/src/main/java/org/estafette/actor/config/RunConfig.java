package org.estafette.actor.config;

/**
 * Kept for commands that were copied from the released example {@code ParametersCommand}.
 *
 * @deprecated use {@link org.estafette.training.config.RunConfig}
 */
@Deprecated
public record RunConfig(org.estafette.training.config.RunConfig successor) {}
