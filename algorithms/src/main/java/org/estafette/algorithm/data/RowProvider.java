package org.estafette.algorithm.data;

/** Provides rows of features, to which the keys of text do not apply. */
public interface RowProvider extends DatasetProvider {}
