/** Filters select points by their payload, id or vectors. */
import type { FilterLike, PointId } from './values.js';

/** A condition in its JSON form, as described in docs/filters.md: `{ key: 'kind', match: { value: 'noun' } }`. */
export type ConditionJson = { readonly [name: string]: unknown };
type Condition = Filter | ConditionJson | string;
type Conditions = Condition | readonly Condition[];
/** A filter in its JSON form: `{ must: [{ key: 'kind', match: { value: 'noun' } }] }`. */
export interface FilterJson {
  must?: Conditions;
  should?: Conditions;
  must_not?: Conditions;
  min_should?: { conditions: readonly Condition[]; min_count: number };
}

/** A value with an order. Dates can also be strings, such as `'2024-02-29'`. */
export type Ordered = number | bigint | string | Date;
export interface Bounds<T> { gt?: T; gte?: T; lt?: T; lte?: T }
/** A geographic point in degrees. Payloads contain them in the same form. */
export interface GeoPoint { lon: number; lat: number }

const CLAUSES = new Set(['must', 'should', 'must_not', 'min_should']);

function isFilterJson(json: object): json is FilterJson {
  return Object.keys(json).every((name) => CLAUSES.has(name));
}

/**
 * A condition on points. The methods of `field()` create filters:
 *
 *     field('year').gt(1990).and(field('kind').eq('noun'))
 *
 * Filters are immutable.
 */
export class Filter {
  readonly #json: ConditionJson;

  /** @param json a condition or a filter in its JSON form */
  constructor(json: ConditionJson | FilterJson) {
    this.#json = json as ConditionJson;
  }

  /** Returns the filter in its JSON form. */
  toJSON(): FilterJson {
    return isFilterJson(this.#json) ? this.#json : { must: [this.#json] };
  }

  /** Matches points that match this filter and all others. */
  and(...others: readonly FilterLike[]): Filter {
    return new Filter({ must: [this.#json, ...others] });
  }

  /** Matches points that match this filter or one of the others. */
  or(...others: readonly FilterLike[]): Filter {
    return new Filter({ should: [this.#json, ...others] });
  }

  /** Matches points that do not match this filter. */
  not(): Filter {
    return new Filter({ must_not: [this.#json] });
  }

  /** Matches points for which at least `minCount` of the conditions are true. */
  static minShould(conditions: readonly Condition[], minCount: number): Filter {
    // An empty clause would match all points.
    if (conditions.length === 0 && minCount > 0) return new Filter({}).not();
    return new Filter({ min_should: { conditions, min_count: minCount } });
  }

  /** A filter in its text form, as described in docs/filters.md: `'year >= 1990 and kind = noun'`. */
  static where(text: string): Filter {
    return new Filter({ must: [text] });
  }

  /** Matches points with these ids. */
  static hasId(ids: readonly PointId[]): Filter {
    return new Filter({ has_id: ids });
  }

  /** Matches points that have this vector; `''` is the unnamed vector. */
  static hasVector(name = ''): Filter {
    return new Filter({ has_vector: name });
  }

  /**
   * Matches one of `total` disjoint parts of all points. A hash of the id determines the part of a
   * point.
   */
  static slice(total: number, index: number): Filter {
    return new Filter({ slice: { total, index } });
  }
}

/** A payload field, to create filters; see `field()`. */
export class Field {
  constructor(readonly path: string) {}

  /**
   * Matches a string, an integer, a boolean or a number. Types must be the same: 1 does not equal true
   * or `'1'`.
   */
  eq(value: string | number | bigint | boolean): Filter {
    const isReal = typeof value === 'number' && !Number.isSafeInteger(value);
    return isReal ? this.range({ gte: value, lte: value }) : this.#check('match', { value });
  }

  /** The opposite of `eq()`. Also matches points without the field. */
  ne(value: string | number | bigint | boolean): Filter {
    return this.eq(value).not();
  }

  lt(value: Ordered): Filter {
    return this.range({ lt: value });
  }

  lte(value: Ordered): Filter {
    return this.range({ lte: value });
  }

  gt(value: Ordered): Filter {
    return this.range({ gt: value });
  }

  gte(value: Ordered): Filter {
    return this.range({ gte: value });
  }

  /** Matches numbers or dates within all given bounds: `{ gte: 1990, lt: 2000 }`. */
  range(bounds: Bounds<Ordered>): Filter {
    return this.#check('range', bounds);
  }

  /** Matches values in the list. */
  isIn(values: readonly (string | number | bigint)[]): Filter {
    return this.#check('match', { any: values });
  }

  /**
   * Matches values that are neither in the list nor null. Unlike `isIn(values).not()`, does not match
   * points without the field, but arrays with at least one other element.
   */
  notIn(values: readonly (string | number | bigint)[]): Filter {
    return this.#check('match', { except: values });
  }

  /** Matches strings that contain all words of `text`. */
  text(text: string): Filter {
    return this.#check('match', { text });
  }

  /** Matches strings that contain at least one of the words in `text`. */
  textAny(text: string): Filter {
    return this.#check('match', { text_any: text });
  }

  /** Matches strings that contain the words of `text` next to each other, in the same order. */
  phrase(text: string): Filter {
    return this.#check('match', { phrase: text });
  }

  /** Matches strings that start with `text`. */
  prefix(text: string): Filter {
    return this.#check('match', { prefix: text });
  }

  /** Matches strings that contain `text`. */
  substring(text: string): Filter {
    return this.#check('match', { substring: text });
  }

  /** Matches whole strings. `*` stands for any characters and `?` for one; a backslash escapes them. */
  wildcard(pattern: string): Filter {
    return this.#check('match', { wildcard: pattern });
  }

  /** Matches geographic points less than `radius` metres from `center`. */
  geoRadius(center: GeoPoint, radius: number): Filter {
    return this.#check('geo_radius', { center, radius });
  }

  /** Matches geographic points inside the box. */
  geoBoundingBox(topLeft: GeoPoint, bottomRight: GeoPoint): Filter {
    return this.#check('geo_bounding_box', { top_left: topLeft, bottom_right: bottomRight });
  }

  /**
   * Matches geographic points inside the ring `exterior` and outside all rings in `interiors`. The last
   * point of a ring equals the first.
   */
  geoPolygon(exterior: readonly GeoPoint[], interiors: readonly (readonly GeoPoint[])[] = []): Filter {
    return this.#check('geo_polygon', {
      exterior: { points: exterior },
      interiors: interiors.map((points) => ({ points })),
    });
  }

  /**
   * Matches fields whose number of values is within the bounds. An array counts its elements, a missing
   * field counts 0, any other value 1.
   */
  valuesCount(bounds: Bounds<number>): Filter {
    return this.#check('values_count', bounds);
  }

  /** Matches points where the field is missing, null or an empty array. */
  isEmpty(): Filter {
    return new Filter({ is_empty: { key: this.path } });
  }

  /** Matches points where the field is null, or an array that contains null. */
  isNull(): Filter {
    return new Filter({ is_null: { key: this.path } });
  }

  /**
   * Matches points where the field is an array with at least one object that matches the whole filter.
   * Paths in the filter start at the object:
   *
   *     field('parts').nested(field('name').eq('wheel').and(field('count').gt(2)))
   */
  nested(filter: FilterLike): Filter {
    return new Filter({ nested: { key: this.path, filter } });
  }

  #check(kind: string, value: object): Filter {
    return new Filter({ key: this.path, [kind]: value });
  }
}

/**
 * Returns a payload field, to create filters: `field('year').gte(1990)`.
 *
 * `path` can also lead into objects and arrays: `source.page`, `parts[].name`, `rows[3]`. If the field is
 * an array, one matching element is enough. No condition is true for a missing field, except `isEmpty()`,
 * `valuesCount()`, and negations.
 */
export function field(path: string): Field {
  return new Field(path);
}
