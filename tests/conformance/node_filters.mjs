// Builds filters with the classes Field and Filter of the Node.js package from their JSON form.

const CLAUSES = ['must', 'should', 'must_not', 'min_should'];
// Checks whose methods have other names.
const MATCHES = { value: 'eq', any: 'isIn', except: 'notIn', text_any: 'textAny' };

/** Returns a function that converts a filter, or returns {} if there are no conditions. */
export function filterMaker({ field, Filter }) {
  function makeFilter(json) {
    if (typeof json === 'string') return Filter.where(json);
    const parts = [];
    for (const [clause, value] of Object.entries(json)) {
      const conditions = [clause === 'min_should' ? value.conditions : value].flat();
      const [first, ...others] = conditions.map(makeCondition);
      if (clause === 'min_should') {
        parts.push(Filter.minShould([first, ...others], value.min_count));
      } else if (clause === 'must_not') {
        parts.push(...[first, ...others].flatMap((each) => each?.not() ?? []));
      } else if (first !== undefined) {
        parts.push(clause === 'must' ? first.and(...others) : first.or(...others));
      }
    }
    const [first, ...others] = parts;
    return first === undefined ? {} : others.length === 0 ? first : first.and(...others);
  }

  function makeCondition(condition) {
    if (typeof condition === 'string') return Filter.where(condition);
    const { key, ...checks } = condition;
    if (condition.must_not?.match?.value !== undefined && Object.keys(condition).length === 1) {
      return field(condition.must_not.key).ne(condition.must_not.match.value);
    }
    if (condition.nested) {
      return field(condition.nested.key).nested(makeFilter(condition.nested.filter));
    }
    if (condition.has_id) return Filter.hasId(condition.has_id);
    if (condition.has_vector !== undefined) return Filter.hasVector(condition.has_vector);
    if (condition.slice) return Filter.slice(condition.slice.total, condition.slice.index);
    if (condition.is_empty?.key) return field(condition.is_empty.key).isEmpty();
    if (condition.is_null?.key) return field(condition.is_null.key).isNull();
    if (key !== undefined && Object.keys(checks).length === 1) {
      return makeCheck(field(key), checks) ?? new Filter(condition);
    }
    const isFilter = Object.keys(condition).every((name) => CLAUSES.includes(name));
    const filter = isFilter ? makeFilter(condition) : condition;
    return filter instanceof Filter ? filter : new Filter(filter);
  }

  /** Returns undefined if the class Field has no method for the check. */
  function makeCheck(own, check) {
    const [[kind, value]] = Object.entries(check);
    const members = Object.entries(value ?? {});
    const [name, only] = members.length === 1 ? members[0] : [];
    switch (kind) {
      case 'match':
        return own[MATCHES[name] ?? name]?.(only);
      case 'range':
        return name in own ? own[name](only) : own.range(value);
      case 'values_count':
        return own.valuesCount(value);
      case 'geo_radius':
        return own.geoRadius(value.center, value.radius);
      case 'geo_bounding_box':
        return own.geoBoundingBox(value.top_left, value.bottom_right);
      case 'geo_polygon':
        return own.geoPolygon(value.exterior.points, value.interiors?.map((ring) => ring.points));
      default:
        return undefined;
    }
  }

  return makeFilter;
}
