package org.estafette.training.config.section;

import org.estafette.algorithm.guard.GuardPlan;

/** How a server weighs, checks and applies pushes. */
public record ServerSections(
    OuterSection outer, GuardPlan guard, StalenessSection staleness, GraceSection grace) {}
