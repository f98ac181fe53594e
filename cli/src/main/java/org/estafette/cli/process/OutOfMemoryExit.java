package org.estafette.cli.process;

/**
 * Ends the process when a thread dies because no memory is left. The JVM's own flags do so only for
 * the heap, but vectors and network buffers lie outside of it: without that thread the process
 * would stay a member of its cluster and do nothing.
 */
public final class OutOfMemoryExit implements Thread.UncaughtExceptionHandler {
  private OutOfMemoryExit() {}

  /** For all threads without a handler of their own. Akka's have one, which does the same. */
  public static void install() {
    Thread.setDefaultUncaughtExceptionHandler(new OutOfMemoryExit());
  }

  @Override
  public void uncaughtException(Thread thread, Throwable e) {
    System.err.print("Exception in thread \"" + thread.getName() + "\" ");
    e.printStackTrace();
    if (e instanceof OutOfMemoryError) {
      System.err.println(
          "estafette: no memory is left outside the Java heap (expected room for the vectors):"
              + " run fewer or smaller workers on this machine");
      Runtime.getRuntime().halt(ExitStatus.RUN.code());
    }
  }
}
