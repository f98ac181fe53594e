package org.estafette.device;

/**
 * A device's memory use and utilisation, across all processes.
 *
 * @param id unique across machines
 * @param memoryBytes memory in use
 * @param busy recent utilisation, 0 … 1; NaN if unknown
 */
public record DeviceUse(String id, long memoryBytes, double busy) {}
