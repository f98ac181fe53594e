package org.estafette.algorithm.server;

/** A worker that is also the server of other workers, and so must be told which are alive. */
public interface ServingWorker extends ServerWorker {}
