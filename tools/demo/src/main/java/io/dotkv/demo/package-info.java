/**
 * {@code dotkv demo}: nodes as child processes of one command, and the controls for them.
 *
 * <p>{@link io.dotkv.demo.DemoCommand} plans the nodes, and {@code Demo} runs each as a
 * {@code SupervisedNode}. A call of {@code DemoService} arrives at the {@link io.dotkv.demo.DemoAgent} of a
 * node, which passes it to the {@code ControlPort} of the demo. There {@code DemoControls} checks it by the
 * {@code DemoRules}, and carries it out. The file of the {@link io.dotkv.demo.DemoLink} tells the nodes that
 * port, its secret, who is cut off, and the {@link io.dotkv.demo.DemoRegions} with their delay and their cut links.
 */
@NullMarked
package io.dotkv.demo;

import org.jspecify.annotations.NullMarked;
