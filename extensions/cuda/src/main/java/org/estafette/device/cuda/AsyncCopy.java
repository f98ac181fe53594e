package org.estafette.device.cuda;

import org.estafette.device.PendingCopy;
import org.estafette.memory.Float32Vector;

/**
 * A copy from or to pinned memory in its own stream. It runs after the operations queued before it
 * and concurrently with those queued later.
 */
final class AsyncCopy implements PendingCopy {
  private final GpuContext gpu;
  private final long stream;
  private final long done;
  private final Float32Vector host;
  private boolean finished;

  private AsyncCopy(GpuContext gpu, Float32Vector host) {
    this.gpu = gpu;
    this.host = host;
    CudaDriver driver = gpu.runtime.driver();
    ThreadStream threadStream = gpu.threadStream();
    stream = driver.createStream();
    done = driver.createEvent();
    driver.record(done, threadStream.stream);
    driver.waitFor(stream, done);
  }

  static AsyncCopy toHost(GpuContext gpu, long from, Float32Vector target) {
    AsyncCopy copy = new AsyncCopy(gpu, target);
    CudaDriver driver = gpu.runtime.driver();
    driver.copyToHost(target.address(), from, 4 * target.length(), copy.stream);
    driver.record(copy.done, copy.stream);
    return copy;
  }

  static AsyncCopy toDevice(GpuContext gpu, long to, Float32Vector source) {
    AsyncCopy copy = new AsyncCopy(gpu, source);
    CudaDriver driver = gpu.runtime.driver();
    driver.copyToDevice(to, source.address(), 4 * source.length(), copy.stream);
    driver.record(copy.done, copy.stream);
    return copy;
  }

  @Override
  public synchronized void await() {
    if (!finished) {
      finished = true;
      gpu.makeCurrent();
      gpu.runtime.driver().synchronizeEvent(done);
      gpu.runtime.driver().destroyEvent(done);
      gpu.runtime.driver().destroyStream(stream);
      gpu.runtime.pinned().copied(gpu, host);
    }
  }

  @Override
  public synchronized boolean arrived() {
    if (finished) {
      return true;
    }
    gpu.makeCurrent();
    return gpu.runtime.driver().reached(done);
  }

  @Override
  public String toString() {
    return "copy of " + host.length() + " elements from or to " + gpu.name();
  }
}
