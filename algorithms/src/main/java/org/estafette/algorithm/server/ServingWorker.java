package org.estafette.algorithm.server;

/** A worker that is the server of other workers, so that it has to know who is alive. */
public interface ServingWorker extends ServerWorker {}
