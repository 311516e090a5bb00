//! Finds NaN and infinity in a value, which `serde_json` would write as `null`.

use serde::ser::{self, Error as _, Serialize};
use serde_json::{Error, Result};

/// The parts of requests in which null deletes a key.
const MERGED: [&[&str]; 3] = [
    &["set_payload", "payload"],
    &["batch_update", "operations", "set_payload", "payload"],
    &["update_collection", "metadata"],
];

/// Describes the first such number below a path of keys. The path leads through arrays.
pub(crate) fn find(value: &impl Serialize, path: &[&str]) -> Option<String> {
    value
        .serialize(Finite { path: Some(path), of_value: None })
        .err()
        .map(|error| error.to_string())
}

/// Describes the first such number that would delete a key.
pub(crate) fn find_in_request(request: &impl Serialize) -> Option<String> {
    MERGED.iter().find_map(|path| find(request, path))
}

/// A serializer that writes nothing.
#[derive(Clone, Copy)]
struct Finite<'a> {
    path: Option<&'a [&'a str]>,     // what remains of it; None outside of it
    of_value: Option<&'a [&'a str]>, // the same for the next value of a map
}

impl Finite<'_> {
    fn below(self, key: impl Serialize) -> Self {
        let Some([first, rest @ ..]) = self.path else { return self };
        let is_on_path = serde_json::to_value(key).is_ok_and(|key| key == *first);
        Self { path: is_on_path.then_some(rest), ..self }
    }
}

macro_rules! returning {
    ($out:ty = $value:expr; $($name:ident($($argument:ty),*))*) => {
        $(fn $name(self, $(_: $argument),*) -> Result<$out> { Ok(self).map($value) })*
    };
}

macro_rules! checking {
    ($receiver:ty; $($name:ident($($argument:ty),* $(; $key:ident)?))*) => {
        $(fn $name<T: Serialize + ?Sized>(
            self: $receiver, $(_: $argument,)* $($key: &str,)? value: &T,
        ) -> Result<()> {
            value.serialize(self.to_owned()$(.below($key))?)
        })*
    };
}

macro_rules! compounds {
    ($($kind:ident { $($methods:tt)* })*) => {
        $(impl ser::$kind for Finite<'_> {
            type Ok = ();
            type Error = Error;
            checking! { &mut Self; $($methods)* }
            returning! { () = drop; end() }
        })*
    };
}

compounds! {
    SerializeSeq { serialize_element() }
    SerializeTuple { serialize_element() }
    SerializeTupleStruct { serialize_field() }
    SerializeTupleVariant { serialize_field() }
    SerializeStruct { serialize_field(; key) }
    SerializeStructVariant { serialize_field(; key) }
}

impl ser::SerializeMap for Finite<'_> {
    type Ok = ();
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<()> {
        self.of_value = self.below(key).path;
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<()> {
        value.serialize(Self { path: self.of_value, ..*self })
    }

    returning! { () = drop; end() }
}

impl ser::Serializer for Finite<'_> {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    fn serialize_f32(self, value: f32) -> Result<()> {
        self.serialize_f64(value.into())
    }

    fn serialize_f64(self, value: f64) -> Result<()> {
        if value.is_finite() || self.path != Some(&[]) {
            return Ok(());
        }
        Err(Error::custom(format!("{value} would become null, which deletes a key")))
    }

    fn serialize_tuple_variant(self, _: &str, _: u32, key: &str, _: usize) -> Result<Self> {
        Ok(self.below(key))
    }

    fn serialize_struct_variant(self, _: &str, _: u32, key: &str, _: usize) -> Result<Self> {
        Ok(self.below(key))
    }

    returning! { () = drop;
        serialize_i8(i8) serialize_i16(i16) serialize_i32(i32) serialize_i64(i64) serialize_i128(i128)
        serialize_u8(u8) serialize_u16(u16) serialize_u32(u32) serialize_u64(u64) serialize_u128(u128)
        serialize_bool(bool) serialize_char(char) serialize_str(&str) serialize_bytes(&[u8])
        serialize_none() serialize_unit() serialize_unit_struct(&str)
        serialize_unit_variant(&str, u32, &str)
    }
    returning! { Self = Self::from;
        serialize_seq(Option<usize>) serialize_tuple(usize) serialize_tuple_struct(&str, usize)
        serialize_map(Option<usize>) serialize_struct(&str, usize)
    }
    checking! { Self;
        serialize_some() serialize_newtype_struct(&str) serialize_newtype_variant(&str, u32; key)
    }
}
