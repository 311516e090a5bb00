//! JSON literals that keep their numbers.

/// Like `serde_json::json!`, but returns a [`Result`](crate::Result), and differs for two kinds of
/// numbers:
///
/// - An `f32` has the same digits as in a struct. `json!` widens 19.99 to 19.98999977.
/// - NaN and infinity are errors. `json!` turns them into null, which deletes a key in
///   [`set_payload`](crate::Collection::set_payload), and means no bound in a filter.
///
/// A key that is neither a literal nor a variable needs parentheses.
///
/// ```
/// assert_eq!(grapedb::try_json!({"price": 19.99_f32})?["price"], 19.99);
/// assert!(grapedb::try_json!({"price": f64::NAN}).is_err());
/// # Ok::<(), grapedb::Error>(())
/// ```
#[macro_export]
macro_rules! try_json {
    // The rules with @ move one element at a time to `done`. A single token tree can be nested JSON.
    (@array [$($done:expr,)*]) => {
        $crate::Result::<$crate::__json::Value>::from_iter([$($done),*])
    };
    (@array [$($done:tt)*] $value:tt $(, $($rest:tt)*)?) => {
        $crate::try_json!(@array [$($done)* $crate::try_json!($value),] $($($rest)*)?)
    };
    (@array $done:tt $value:expr $(, $($rest:tt)*)?) => {
        $crate::try_json!(@array $done $value $(, $($rest)*)?)
    };
    (@object [$($done:expr,)*]) => {
        $crate::Result::<$crate::__json::Value>::from_iter(
            [$($done),*].map(|(key, value)| value.map(|value| (key, value))),
        )
    };
    (@object [$($done:tt)*] $key:tt : $value:tt $(, $($rest:tt)*)?) => {
        $crate::try_json!(@object [
            $($done)* (String::from($key), $crate::try_json!($value)),
        ] $($($rest)*)?)
    };
    (@object $done:tt $key:tt : $value:expr $(, $($rest:tt)*)?) => {
        $crate::try_json!(@object $done $key : $value $(, $($rest)*)?)
    };
    (null) => { $crate::Result::Ok($crate::__json::Value::Null) };
    ([]) => { $crate::Result::Ok($crate::__json::Value::Array(Default::default())) };
    ({}) => { $crate::Result::Ok($crate::__json::Value::Object(Default::default())) };
    ([$($elements:tt)+]) => { $crate::try_json!(@array [] $($elements)+) };
    ({$($members:tt)+}) => { $crate::try_json!(@object [] $($members)+) };
    ($value:expr) => { $crate::__json::Value::try_from($crate::Json::from(&$value)) };
}
