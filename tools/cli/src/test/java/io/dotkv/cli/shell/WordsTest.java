package io.dotkv.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WordsTest {
    @Test
    void wordsAreQuotedAsInBashAndNothingIsExpanded() {
        assertThat(new Words("put a\\ b 'c\\'\"d\\\"\\e\" '' $'\\t\\x41' $HOME x#y # note\n\nget \\\n*").commands())
                .containsExactly(List.of("put", "a b", "c\\d\"\\e", "", "\tA", "$HOME", "x#y"), List.of("get", "*"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a b",
                "it's \"so\"",
                "#",
                "a;b|c",
                "$'",
                "\\",
                "\033[2J\n\r\0",
                "\u202e\u0085",
                "é😀",
                "\uDB40\uDC41"
            })
    void aQuotedWordIsReadBackAndHasNothingThatATerminalObeys(String word) {
        Words words = new Words(Words.quoted(word));
        assertThat(words.commands()).containsExactly(List.of(word));
        assertThat(words.error()).isEmpty();
        assertThat(Words.quoted(word)).doesNotContainPattern("[\\p{Cc}\\p{Cf}]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'a", "\"a\\\"", "a\\", "$'a\\'"})
    void anOpenQuoteGoesOnInTheNextLine(String text) {
        assertThat(new Words(text).isOpen()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete a | tee b", "get a; get b", "watch &", "$'\\xff'", "$'\\ud800'", "$'\\q'"})
    void whatBashWouldReadOtherwiseIsAnError(String text) {
        assertThat(new Words(text).error()).isPresent();
    }
}
