package org.estafette.training.config.section;

/**
 * The sections of the features that have a package of their own. Only that package and the planner
 * read one.
 */
public record FeatureSections(PrivacySection privacy) {}
