//! The file systems from which recordings are read: files in memory, or a function that the caller supplies. The
//! command line has a third implementation of `Source`, which reads the disk.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io::{self, Cursor, ErrorKind, Read};
use std::ops::Bound;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::table::SourceFile;

/// What a path names.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Entry {
    /// A file with its size in bytes, which is 0 in the listing of a folder.
    File(u64),
    Folder,
    /// A pipe or a device; in a listing also a link to a folder, which may form a cycle.
    Other,
}

/// Files and folders by their paths.
pub trait Source {
    fn entry(&self, path: &Path) -> io::Result<Entry>;

    /// Returns the whole paths of the entries of a folder, in any order.
    fn list(&self, folder: &Path) -> io::Result<Vec<(PathBuf, Entry)>>;

    /// Opens a file at the byte `offset`, only to detect its format.
    fn peek(&self, path: &Path, offset: u64) -> io::Result<Box<dyn Read + '_>>;

    /// Opens a file to import its content.
    fn open(&self, path: &Path) -> io::Result<Box<dyn Read + '_>> {
        self.peek(path, 0)
    }

    /// Returns true for a file that the caller writes itself, and that the search of a folder must pass over.
    fn is_output(&self, _file: &Path) -> bool {
        false
    }

    /// Returns the size of a file; 0 for anything else.
    fn size(&self, path: &Path) -> u64 {
        if let Ok(Entry::File(bytes)) = self.entry(path) { bytes } else { 0 }
    }
}

/// Files in memory. A folder lists all files below it.
pub struct Memory<'a>(BTreeMap<PathBuf, &'a [u8]>);

impl<'a> Memory<'a> {
    pub fn new(files: &'a [SourceFile]) -> Memory<'a> {
        Memory(files.iter().map(|file| (PathBuf::from(&file.path), &file.bytes[..])).collect())
    }

    fn bytes(&self, path: &Path) -> io::Result<&'a [u8]> {
        self.0.get(path).copied().ok_or_else(|| ErrorKind::NotFound.into())
    }

    /// Returns all files below a folder. Paths are sorted, so these files directly follow the folder's own path.
    fn files_below(&self, folder: &Path) -> Vec<(PathBuf, Entry)> {
        let later = self.0.range::<Path, _>((Bound::Excluded(folder), Bound::Unbounded)).map(|(path, _)| path);
        later.take_while(|path| path.starts_with(folder)).map(|path| (path.clone(), Entry::File(0))).collect()
    }
}

impl Source for Memory<'_> {
    fn entry(&self, path: &Path) -> io::Result<Entry> {
        match self.bytes(path) {
            Ok(bytes) => Ok(Entry::File(bytes.len() as u64)),
            Err(error) if self.files_below(path).is_empty() => Err(error),
            Err(_) => Ok(Entry::Folder),
        }
    }

    fn list(&self, folder: &Path) -> io::Result<Vec<(PathBuf, Entry)>> {
        Ok(self.files_below(folder))
    }

    fn peek(&self, path: &Path, offset: u64) -> io::Result<Box<dyn Read + '_>> {
        Ok(Box::new(self.bytes(path)?.get(offset as usize..).unwrap_or_default()))
    }
}

/// Files that a function of the caller reads by name.
///
/// A name that ends in `/` asks the function to list a folder: one entry in each line, with a `/` after each subfolder.
/// If the function cannot list folders, only single files can be read.
pub struct CallerFiles<'a> {
    read: &'a dyn Fn(&str) -> Result<Vec<u8>, String>,
    /// A cache of the latest file, because detecting a format opens the file several times.
    latest: RefCell<Option<(PathBuf, Rc<[u8]>)>>,
}

impl<'a> CallerFiles<'a> {
    pub fn new(read: &'a dyn Fn(&str) -> Result<Vec<u8>, String>) -> CallerFiles<'a> {
        CallerFiles { read, latest: RefCell::new(None) }
    }

    fn bytes(&self, path: &Path) -> io::Result<Rc<[u8]>> {
        let mut latest = self.latest.borrow_mut();
        if let Some((_, bytes)) = latest.as_ref().filter(|(known, _)| known == path) {
            return Ok(Rc::clone(bytes));
        }
        let bytes: Rc<[u8]> =
            (self.read)(path.to_string_lossy().trim_end_matches('/')).map_err(io::Error::other)?.into();
        *latest = Some((path.to_owned(), Rc::clone(&bytes)));
        Ok(bytes)
    }
}

impl Source for CallerFiles<'_> {
    fn entry(&self, path: &Path) -> io::Result<Entry> {
        match self.bytes(path) {
            Ok(bytes) => Ok(Entry::File(bytes.len() as u64)),
            // A path that cannot be read as a file may be a folder.
            Err(_) if self.list(path).is_ok() => Ok(Entry::Folder),
            Err(error) => Err(error),
        }
    }

    fn list(&self, folder: &Path) -> io::Result<Vec<(PathBuf, Entry)>> {
        let folder = format!("{}/", folder.to_string_lossy().trim_end_matches('/'));
        let names = (self.read)(&folder).map_err(io::Error::other)?;
        let names = String::from_utf8_lossy(&names);
        let entries = names.lines().map(|name| match name.strip_suffix('/') {
            Some(name) => (format!("{folder}{name}").into(), Entry::Folder),
            None => (format!("{folder}{name}").into(), Entry::File(0)),
        });
        Ok(entries.collect())
    }

    fn peek(&self, path: &Path, offset: u64) -> io::Result<Box<dyn Read + '_>> {
        let mut file = Cursor::new(self.bytes(path)?);
        file.set_position(offset);
        Ok(Box::new(file))
    }
}
