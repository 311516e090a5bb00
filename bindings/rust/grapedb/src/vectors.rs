//! Vectors in requests and replies.

use std::borrow::Cow;

use grapedb_sys as sys;

use crate::detach::detach;
use crate::ids::Ids;
use crate::message::{Encode, Json, Members, Message, from_variants};

/// Vectors of the same length, one after another in one array. The array is not copied.
#[derive(Clone, Debug, PartialEq)]
pub struct Matrix<'a> {
    numbers: Numbers<'a>,
    dim: usize,
}

#[derive(Clone, Debug, PartialEq)]
enum Numbers<'a> {
    F32(Cow<'a, [f32]>),
    F16(Cow<'a, [u16]>),
    U8(Cow<'a, [u8]>),
    I8(Cow<'a, [i8]>),
}

detach!(Matrix, |matrix| {
    let numbers = match matrix.numbers {
        Numbers::F32(numbers) => Numbers::F32(numbers.detach()),
        Numbers::F16(bits) => Numbers::F16(bits.detach()),
        Numbers::U8(numbers) => Numbers::U8(numbers.detach()),
        Numbers::I8(numbers) => Numbers::I8(numbers.detach()),
    };
    Matrix { numbers, dim: matrix.dim }
});

impl Numbers<'_> {
    fn len(&self) -> usize {
        match self {
            Self::F32(numbers) => numbers.len(),
            Self::F16(bits) => bits.len(),
            Self::U8(numbers) => numbers.len(),
            Self::I8(numbers) => numbers.len(),
        }
    }
}

impl<'a> Matrix<'a> {
    /// Vectors with `dim` numbers each.
    pub fn new(numbers: impl Into<Cow<'a, [f32]>>, dim: usize) -> Self {
        Self { numbers: Numbers::F32(numbers.into()), dim }
    }

    /// Vectors of 16-bit floats, given by their bits.
    pub fn f16(bits: impl Into<Cow<'a, [u16]>>, dim: usize) -> Self {
        Self { numbers: Numbers::F16(bits.into()), dim }
    }

    /// Vectors of unsigned 8-bit integers.
    pub fn u8(numbers: impl Into<Cow<'a, [u8]>>, dim: usize) -> Self {
        Self { numbers: Numbers::U8(numbers.into()), dim }
    }

    /// Vectors of signed 8-bit integers.
    pub fn i8(numbers: impl Into<Cow<'a, [i8]>>, dim: usize) -> Self {
        Self { numbers: Numbers::I8(numbers.into()), dim }
    }

    /// Returns the vectors if their numbers are `f32`, as in all replies.
    pub fn rows(&self) -> impl Iterator<Item = &[f32]> {
        self.numbers_f32().chunks(self.dim.max(1))
    }

    /// Returns all numbers if they are `f32`, otherwise nothing.
    pub(crate) fn numbers_f32(&self) -> &[f32] {
        match &self.numbers {
            Numbers::F32(numbers) => numbers,
            _ => &[],
        }
    }

    /// Returns the number of vectors.
    pub fn len(&self) -> usize {
        self.numbers.len() / self.dim.max(1)
    }

    /// Returns whether there are no vectors.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Writes a reference to all rows, or to `rows` rows from `row` on. If the request has too many
    /// blobs, writes their numbers.
    fn encode_part(&self, row: Option<usize>, rows: Option<usize>, out: &mut Message) {
        let length = self.numbers.len();
        if length == 0 {
            return out.text.extend(b"[]");
        }
        if self.dim == 0 || !length.is_multiple_of(self.dim) {
            return out
                .fail(format!("vectors: {length} numbers are not a multiple of {}", self.dim));
        }
        let blob = match &self.numbers {
            Numbers::F32(data) => out.blob(sys::GRAPE_F32, data, self.dim),
            Numbers::F16(data) => out.blob(sys::GRAPE_F16, data, self.dim),
            Numbers::U8(data) => out.blob(sys::GRAPE_U8, data, self.dim),
            Numbers::I8(data) => out.blob(sys::GRAPE_I8, data, self.dim),
        };
        match (blob, &self.numbers) {
            (Some(blob), _) => out.object(|out| {
                out.member("blob", &(blob as u64));
                out.member("row", &row.map(|row| row as u64));
                out.member("rows", &rows.map(|rows| rows as u64));
            }),
            (None, Numbers::F32(data)) => match (row, rows) {
                (Some(row), None) => out.value(&data[row * self.dim..][..self.dim]),
                _ => out.value(&data.chunks(self.dim).collect::<Vec<_>>()),
            },
            _ => out.fail("vectors: too many separate arrays of 8-bit or 16-bit numbers".into()),
        }
    }
}

/// The values of a sparse vector that are not zero, and their indices.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SparseVector {
    /// The indices, each of them once.
    pub indices: Vec<u32>,
    /// The value for each index.
    pub values: Vec<f32>,
}

impl Members for SparseVector {
    fn members(&self, out: &mut Message) {
        out.member("indices", &Json::from(&self.indices));
        out.member("values", &Json::from(&self.values));
    }
}

/// A text that takes the place of a vector. The embedder of its model turns it into one; see
/// [`Database::register_embedder`](crate::Database::register_embedder).
#[derive(Clone, Debug)]
pub struct Text {
    text: String,
    model: String,
    options: Option<Json>,
}

impl Text {
    /// A text for a model. `bm25` is built in, and makes sparse vectors for searches by words.
    pub fn new(text: impl Into<String>, model: impl Into<String>) -> Self {
        Self { text: text.into(), model: model.into(), options: None }
    }

    /// Options for the embedder: a JSON object.
    pub fn options(mut self, options: impl Into<Json>) -> Self {
        self.options = Some(options.into());
        self
    }
}

impl Members for Text {
    fn members(&self, out: &mut Message) {
        out.member("text", &self.text);
        out.member("model", &self.model);
        out.member("options", &self.options);
    }
}

/// A vector, or a text that takes its place.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Vector<'a> {
    /// A list of numbers.
    Dense(Cow<'a, [f32]>),
    /// Several vectors that belong together.
    Multi(Matrix<'a>),
    /// A vector with few values that are not zero.
    Sparse(SparseVector),
    /// A text, only in requests.
    Text(Text),
}

detach!(Vector, |vector| match vector {
    Vector::Dense(numbers) => Vector::Dense(numbers.detach()),
    Vector::Multi(matrix) => Vector::Multi(matrix.detach()),
    Vector::Sparse(vector) => Vector::Sparse(vector),
    Vector::Text(text) => Vector::Text(text),
});

impl Vector<'_> {
    /// Returns the numbers of a dense vector. For other vectors, the result is empty.
    pub fn as_slice(&self) -> &[f32] {
        match self {
            Self::Dense(numbers) => numbers,
            _ => &[],
        }
    }
}

impl Encode for Vector<'_> {
    fn encode(&self, out: &mut Message) {
        match self {
            Self::Dense(numbers) => {
                let matrix = Matrix::new(&**numbers, numbers.len());
                matrix.encode_part(Some(0), None, out);
            }
            Self::Multi(matrix) => matrix.encode_part(Some(0), Some(matrix.len()), out),
            Self::Sparse(vector) => vector.encode(out),
            Self::Text(text) => text.encode(out),
        }
    }
}

from_variants! {
    &'a [f32] => Vector<'a>::Dense,
    &'a Vec<f32> => Vector<'a>::Dense,
    Vec<f32> => Vector<'a>::Dense,
    Matrix<'a> => Vector<'a>::Multi,
    SparseVector => Vector<'a>::Sparse,
    Text => Vector<'a>::Text,
}

impl<'a, const N: usize> From<&'a [f32; N]> for Vector<'a> {
    fn from(numbers: &'a [f32; N]) -> Self {
        numbers.as_slice().into()
    }
}

impl<const N: usize> From<[f32; N]> for Vector<'_> {
    fn from(numbers: [f32; N]) -> Self {
        numbers.to_vec().into()
    }
}

impl<const N: usize> From<[(u32, f32); N]> for Vector<'_> {
    fn from(values: [(u32, f32); N]) -> Self {
        let (indices, values) = values.into_iter().unzip();
        Self::Sparse(SparseVector { indices, values })
    }
}

/// One vector for each point, or several with names.
///
/// Slices of arrays, such as `&[[f32; 768]]`, and a [`Matrix`] are not copied.
#[derive(Clone, Debug)]
pub struct Vectors<'a>(Column<'a>);

#[derive(Clone, Debug)]
enum Column<'a> {
    None,
    Matrix(Matrix<'a>),
    List(Vec<Vector<'a>>),
    Named(Vec<(String, Vectors<'a>)>),
}

detach!(Vectors, |vectors| Vectors(match vectors.0 {
    Column::None => Column::None,
    Column::Matrix(matrix) => Column::Matrix(matrix.detach()),
    Column::List(list) => Column::List(list.detach()),
    Column::Named(columns) => Column::Named(columns.detach()),
}));

impl<'a> Vectors<'a> {
    /// For points without vectors.
    pub fn none() -> Self {
        Self(Column::None)
    }

    /// Returns the number of vectors, or of those with the first name.
    pub(crate) fn len(&self) -> usize {
        match &self.0 {
            Column::None => 0,
            Column::Matrix(matrix) => matrix.len(),
            Column::List(list) => list.len(),
            Column::Named(columns) => columns.first().map_or(0, |(_, column)| column.len()),
        }
    }

    /// Returns whether there is a vector for each of `expected` ids, otherwise adds an error.
    pub(crate) fn has_len(&self, expected: usize, out: &mut Message) -> bool {
        if let Column::Named(columns) = &self.0 {
            return columns.iter().all(|(_, column)| column.has_len(expected, out));
        }
        let got = self.len();
        if got != expected {
            out.fail(format!("vectors: expected {expected}, one for each id, got {got}"));
        }
        got == expected
    }

    /// Copies dense vectors of the same length into one array.
    fn from_list(list: Vec<Vector<'a>>) -> Self {
        let dim = list.first().map_or(0, |first| first.as_slice().len());
        if dim == 0 || list.iter().any(|each| each.as_slice().len() != dim) {
            return Self(Column::List(list));
        }
        let mut numbers = Vec::with_capacity(dim * list.len());
        list.iter().for_each(|each| numbers.extend_from_slice(each.as_slice()));
        Matrix::new(numbers, dim).into()
    }

    /// Returns dense 32-bit vectors, as embedders make them.
    pub(crate) fn into_matrix(self) -> Option<Matrix<'a>> {
        match self.0 {
            Column::Matrix(matrix) if !matrix.numbers_f32().is_empty() => {
                (matrix.len() * matrix.dim == matrix.numbers.len()).then_some(matrix)
            }
            _ => None,
        }
    }
}

impl Encode for Vectors<'_> {
    fn encode(&self, out: &mut Message) {
        match &self.0 {
            Column::None => out.value(&()),
            Column::Matrix(matrix) => matrix.encode_part(None, None, out),
            Column::List(list) => list.encode(out),
            Column::Named(columns) => out.object(|out| {
                columns.iter().for_each(|(name, column)| out.member(name, column));
            }),
        }
    }

    fn is_missing(&self) -> bool {
        matches!(self.0, Column::None)
    }
}

/// The vector of one point.
pub(crate) struct Row<'a>(pub &'a Vectors<'a>, pub usize);

impl Encode for Row<'_> {
    fn encode(&self, out: &mut Message) {
        match &self.0.0 {
            Column::None => out.value(&()),
            Column::Matrix(matrix) => matrix.encode_part(Some(self.1), None, out),
            Column::List(list) => match list.get(self.1) {
                Some(vector) => vector.encode(out),
                None => out.fail("vectors: the columns have different lengths".into()),
            },
            Column::Named(columns) => out.object(|out| {
                columns.iter().for_each(|(name, column)| out.member(name, &Row(column, self.1)));
            }),
        }
    }
}

impl<'a> From<Matrix<'a>> for Vectors<'a> {
    fn from(matrix: Matrix<'a>) -> Self {
        Self(Column::Matrix(matrix))
    }
}

impl<'a, V: Into<Vector<'a>>> From<Vec<V>> for Vectors<'a> {
    fn from(vectors: Vec<V>) -> Self {
        Self::from_list(vectors.into_iter().map(Into::into).collect())
    }
}

impl<'a, V: Into<Vector<'a>>, const N: usize> From<[V; N]> for Vectors<'a> {
    fn from(vectors: [V; N]) -> Self {
        Self::from_list(vectors.map(Into::into).into())
    }
}

impl<'a> From<&'a [Vec<f32>]> for Vectors<'a> {
    fn from(vectors: &'a [Vec<f32>]) -> Self {
        Self::from_list(vectors.iter().map(Into::into).collect())
    }
}

impl<'a> From<&'a Vec<Vec<f32>>> for Vectors<'a> {
    fn from(vectors: &'a Vec<Vec<f32>>) -> Self {
        vectors.as_slice().into()
    }
}

impl<'a, const D: usize> From<&'a [[f32; D]]> for Vectors<'a> {
    fn from(vectors: &'a [[f32; D]]) -> Self {
        Matrix::new(vectors.as_flattened(), D).into()
    }
}

impl<'a, const D: usize> From<&'a Vec<[f32; D]>> for Vectors<'a> {
    fn from(vectors: &'a Vec<[f32; D]>) -> Self {
        vectors.as_slice().into()
    }
}

impl<'a, const D: usize, const N: usize> From<&'a [[f32; D]; N]> for Vectors<'a> {
    fn from(vectors: &'a [[f32; D]; N]) -> Self {
        vectors.as_slice().into()
    }
}

impl<'a, S: Into<String>, V: Into<Vectors<'a>>> From<Vec<(S, V)>> for Vectors<'a> {
    fn from(columns: Vec<(S, V)>) -> Self {
        let named = columns.into_iter().map(|(name, column)| (name.into(), column.into()));
        Self(Column::Named(named.collect()))
    }
}

impl<'a, S: Into<String>, V: Into<Vectors<'a>>, const N: usize> From<[(S, V); N]> for Vectors<'a> {
    fn from(columns: [(S, V); N]) -> Self {
        Vec::from(columns).into()
    }
}

/// Points to write, in columns.
#[derive(Clone, Debug)]
pub struct Columns<'a> {
    pub(crate) ids: Ids<'a>,
    pub(crate) vectors: Vectors<'a>,
    pub(crate) payloads: Option<Vec<Json>>,
    pub(crate) if_versions: Option<Json>,
}

detach!(Columns, |columns| {
    let Columns { ids, vectors, payloads, if_versions } = columns;
    Columns { ids: ids.detach(), vectors: vectors.detach(), payloads, if_versions }
});

impl Members for Columns<'_> {
    fn members(&self, out: &mut Message) {
        out.member("ids", &self.ids);
        out.member("vectors", &self.vectors);
        out.member("payloads", &self.payloads);
        out.member("if_versions", &self.if_versions);
    }
}

/// New vectors of existing points.
#[derive(Clone, Debug)]
pub struct PointVectors<'a> {
    pub(crate) ids: Ids<'a>,
    pub(crate) vectors: Vectors<'a>,
}

detach!(PointVectors, |all| PointVectors { ids: all.ids.detach(), vectors: all.vectors.detach() });

impl Encode for PointVectors<'_> {
    fn encode(&self, out: &mut Message) {
        if self.vectors.has_len(self.ids.len(), out) {
            out.list(0..self.ids.len(), |index, out| {
                out.object(|out| {
                    out.member("id", &self.ids.one(index));
                    out.member("vector", &Row(&self.vectors, index));
                });
            });
        }
    }
}
