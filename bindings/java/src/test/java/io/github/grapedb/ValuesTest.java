package io.github.grapedb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReference;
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

    private static class Printed {
        private final String text;

        Printed(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    private static class Person extends Printed {
        int age = 36;

        public Person(String name) {
            super(name);
        }
    }

    private static final class Parsed extends Person {
        private Parsed(String text) {
            super(text);
        }

        public static Parsed parse(CharSequence text) {
            return new Parsed(text.toString());
        }
    }

    private static final class Code extends Printed {
        final int length;

        public Code(String text) {
            super(text);
            length = text.length();
        }
    }

    private static final class FromKotlin extends Person {
        public static final Factory Companion = new Factory();

        static final class Factory {
            public FromKotlin parse(String text) {
                return new FromKotlin(text);
            }
        }

        private FromKotlin(String text) {
            super(text);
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
            for (Object value : List.of(Optional.of(real), OptionalDouble.of(real), new DoubleNode(real),
                    new JsonPrimitive(real), new AtomicReference<>(Optional.of(real)))) {
                assertStoredAs(real, value);
            }
        }
    }

    private void assertStoredAs(Object expected, Object value) {
        assertEquals(expected, stored(value));
        assertEquals(1, words.count(o -> o.filter(Filter.field("x").eq(value))), value.toString());
        if (expected instanceof String) {
            assertEquals(Map.of(expected, true), stored(Map.of(value, true)));
        }
    }

    @Test
    void datesAndCalendarsAreInstants() {
        Random dice = new Random(1);
        for (int i = 0; i < 20; i++) {
            Instant time = Instant.ofEpochMilli(dice.nextLong() >> 21), exact = time.plusNanos(i);
            assertStoredAs(time.toString(), Date.from(time));
            assertStoredAs(time.toString(), GregorianCalendar.from(time.atZone(ZoneId.of("Asia/Tokyo"))));
            assertStoredAs(exact.toString(), Timestamp.from(exact));
        }
    }

    @Test
    void textsThatAreValuesAreKept() {
        for (Object value : List.of(java.sql.Date.valueOf("2024-02-29"), Time.valueOf("12:30:00"), 'c', DayOfWeek.MONDAY,
                UUID.randomUUID(), URI.create("a(b=c)"), Path.of("{a=1}"), new Printed("507f1f77bcf86cd799439011"),
                new Printed("CN=Ada"), new Printed("[fe80::1]:80"), new Printed("POINT (1 2)"),
                new Printed("ada@example.org"), ZonedDateTime.parse("2024-01-01T10:00+01:00[Europe/Berlin]"))) {
            assertStoredAs(value.toString(), value);
        }
    }

    @Test
    void textsThatMayLackFieldsAreRefused() {
        Object person = new Person("Ada");
        for (Object value : List.of(person, List.of(person), Optional.of(person), Map.of(person, 1))) {
            String message = assertThrows(GrapeException.class, () -> stored(value)).getMessage();
            assertTrue(message.contains(Person.class.getName()), message);
        }
        for (Object value : List.of(Parsed.parse("1.2.3"), new Code("a7"), FromKotlin.Companion.parse("b8"),
                ZoneId.of("Asia/Tokyo"), StandardCharsets.UTF_8, Locale.GERMANY)) {
            assertStoredAs(value.toString(), value);
        }
    }

    @Test
    void atomicsGiveTheirContent() {
        assertStoredAs(true, new AtomicBoolean(true));
        assertEquals(json("[{'name':'Ada','teacher':null},[0,0]]"),
                stored(List.of(new AtomicReference<>(new Author("Ada", Optional.empty())), new AtomicIntegerArray(2))));
    }

    @Test
    void descriptionsAreRefusedAsKeys() {
        for (Object key : List.of(new Object(), new int[1], List.of(new Bean()), new Author("Ada", Optional.empty()))) {
            assertThrows(GrapeException.class, () -> stored(Map.of(key, 1)));
        }
        assertEquals(json("{'1':1,'[1, 2]':2}"), stored(Map.of(1, 1, List.of(1, 2), 2)));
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
        for (Object value : List.of(new Bean(), ByteBuffer.allocate(1), Map.entry(1, 2), MissingNode.getInstance(),
                new Printed("B{a=1}"), new Printed("{n=Ada}"), new Printed("text=Ada"), new Printed("Printed(1)") {},
                new Printed(null))) {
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
