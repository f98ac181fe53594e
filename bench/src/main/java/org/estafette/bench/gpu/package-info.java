/**
 * The checks that {@code dev/gpu-check} runs on a GPU: compares all operations and model gradients
 * with the CPU, and measures training throughput and the overhead of the exchange. The tests run
 * the same comparisons on an emulated GPU.
 *
 * <p>Must not depend on DJL or other benchmarking libraries, because it is packaged for machines
 * that have only a JDK.
 */
@NullMarked
package org.estafette.bench.gpu;

import org.jspecify.annotations.NullMarked;
