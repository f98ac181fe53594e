package org.estafette.algorithm.method;

/**
 * Creates methods of one kind. This is the common part of outer optimizers, push codecs, gossip
 * methods, datasets and everything else that a configuration can name; each kind extends it with an
 * interface that says what is created.
 *
 * <p>A built-in method is one class annotated {@code @AutoService(KindsInterface.class)}, which
 * {@link Methods} finds. A user's own class is found in the same way, or named in the
 * configuration.
 */
public interface MethodProvider {
  /**
   * Name, options and restrictions. By default a method is known by its class name, can be used
   * with every strategy, and receives its options as text.
   */
  default MethodInfo methodInfo() {
    return MethodInfo.of(getClass().getName(), "");
  }
}
