import static com.google.errorprone.matchers.Matchers.instanceEqualsInvocation;
import static com.google.errorprone.matchers.Matchers.staticEqualsInvocation;

import com.google.errorprone.BugPattern;
import com.google.errorprone.VisitorState;
import com.google.errorprone.bugpatterns.BugChecker;
import com.google.errorprone.bugpatterns.collectionincompatibletype.ContainmentMatchers;
import com.google.errorprone.matchers.Description;
import com.google.errorprone.util.ASTHelpers;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.tools.javac.code.Type;
import java.util.List;
import java.util.stream.IntStream;
import javax.lang.model.element.ElementKind;

/**
 * A check for Error Prone: it refuses {@code contains}, {@code get}, {@code remove}, {@code equals} and the like with a
 * record of the wrong class. CollectionIncompatibleType and EqualsIncompatibleType let these calls pass. They take two
 * classes for comparable if a common superclass declares {@code equals}, and {@link Record} does.
 */
@BugPattern(summary = "Records of different classes are never equal", severity = BugPattern.SeverityLevel.ERROR)
public final class IncompatibleRecords extends BugChecker
        implements BugChecker.MethodInvocationTreeMatcher, BugChecker.MemberReferenceTreeMatcher {

    @Override
    public Description matchMethodInvocation(MethodInvocationTree call, VisitorState state) {
        List<? extends ExpressionTree> arguments = call.getArguments();
        if (staticEqualsInvocation().matches(call, state)) {
            return compare(call, ASTHelpers.getType(arguments.get(0)), ASTHelpers.getType(arguments.get(1)), state);
        } else if (instanceEqualsInvocation().matches(call, state)) {
            return compare(call, ASTHelpers.getReceiverType(call), ASTHelpers.getType(arguments.get(0)), state);
        }
        return matchLookup(call, state);
    }

    @Override
    public Description matchMemberReference(MemberReferenceTree reference, VisitorState state) {
        if (!instanceEqualsInvocation().matches(reference, state)) {
            return matchLookup(reference, state);
        }
        List<Type> parameters = state.getTypes()
                .findDescriptorType(ASTHelpers.getType(reference))
                .getParameterTypes();
        Type receiver = parameters.size() == 2 ? parameters.getFirst() : ASTHelpers.getReceiverType(reference);
        return compare(reference, receiver, parameters.getLast(), state);
    }

    private Description matchLookup(ExpressionTree tree, VisitorState state) {
        var lookup = ContainmentMatchers.firstNonNullMatchResult(tree, state);
        return lookup == null ? Description.NO_MATCH : compare(tree, lookup.targetType(), lookup.sourceType(), state);
    }

    private Description compare(ExpressionTree tree, Type one, Type other, VisitorState state) {
        return neverEqual(one, other, state)
                ? buildDescription(tree)
                        .setMessage(one + " is never equal to " + other)
                        .build()
                : Description.NO_MATCH;
    }

    /** Also for containers of such records, such as two lists. */
    private static boolean neverEqual(Type one, Type other, VisitorState state) {
        if (one == null || other == null || one.isPrimitive() || other.isPrimitive()) {
            return false;
        }
        Type left = ASTHelpers.getUpperBound(one, state.getTypes());
        Type right = ASTHelpers.getUpperBound(other, state.getTypes());
        if (left.tsym != right.tsym) {
            return left.tsym.getKind() == ElementKind.RECORD && right.tsym.getKind() == ElementKind.RECORD;
        }
        List<Type> ofLeft = left.getTypeArguments();
        List<Type> ofRight = right.getTypeArguments();
        return left.tsym.packge().toString().equals("java.util")
                && IntStream.range(0, Math.min(ofLeft.size(), ofRight.size()))
                        .anyMatch(at -> neverEqual(ofLeft.get(at), ofRight.get(at), state));
    }
}
