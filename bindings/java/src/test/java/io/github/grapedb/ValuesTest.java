package io.github.grapedb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the values of payloads arrive as they were meant. */
class ValuesTest {
    private record Author(String name, Optional<Author> teacher) {}

    private static final class Bean {
        @Override
        public String toString() {
            return "ValuesTest.Bean(name=Ada)";
        }
    }

    private final Database db = Database.inMemory();
    private final Collection words = db.createCollection("words", 1);

    @AfterEach
    void close() {
        db.close();
    }

    private Object stored(Object value) {
        words.upsert(o -> o.points(p -> p.id(1).payload(Map.of("x", value))));
        return words.get(1).payload().get("x");
    }

    private static Object json(String text) {
        return Json.parse(text.replace('\'', '"'));
    }

    @Test
    void storedNumbersReturnAndMatchThemselves() {
        Random dice = new Random(1);
        for (int i = 0; i < 100; i++) {
            double real = dice.nextGaussian() * Math.pow(10, dice.nextInt(60) - 30);
            for (Number value : List.<Number>of(real, (float) real, dice.nextLong(), BigDecimal.valueOf(real))) {
                Number back = (Number) stored(value);
                assertEquals(Double.parseDouble(value.toString()), back.doubleValue());
                assertEquals(1, words.count(o -> o.filter(Filter.field("x").eq(value))), value.toString());
            }
        }
    }

    @Test
    void treesKeepTheirJson() throws IOException {
        for (String text : List.of("{\"a\":[1,{\"b\":null}],\"c\":\"d\"}", "\"Ada\"", "[[],2.5]", "7", "true", "null")) {
            assertEquals(json(text), stored(new ObjectMapper().readTree(text)));
            assertEquals(json(text), stored(JsonParser.parseString(text)));
        }
    }

    @Test
    void recordsAndOptionalsGiveTheirContent() {
        assertEquals(json("{'name':'Ada','teacher':{'name':'Mary','teacher':null}}"),
                stored(new Author("Ada", Optional.of(new Author("Mary", Optional.empty())))));
        assertEquals(json("[3,null,0.5]"),
                stored(List.of(OptionalInt.of(3), OptionalLong.empty(), OptionalDouble.of(0.5))));
    }

    @Test
    void descriptionsOfObjectsAreRefused() {
        for (Object value : List.of(new Bean(), ByteBuffer.allocate(1), Map.entry(1, 2), MissingNode.getInstance())) {
            String message = assertThrows(GrapeException.class, () -> stored(value)).getMessage();
            assertTrue(message.contains(value.getClass().getName()), message);
        }
    }

    @Test
    void valuesMatchThemselves() {
        for (Object value : List.of(19.99f, new BigDecimal("19.99"), new BigDecimal("9007199254740993"), 'c',
                LocalDate.of(2024, 2, 29), UUID.randomUUID(), DayOfWeek.MONDAY, Optional.of("oak"))) {
            stored(value);
            assertEquals(1, words.count(o -> o.filter(Filter.field("x").eq(value))), value.toString());
        }
    }
}
