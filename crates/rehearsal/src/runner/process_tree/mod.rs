//! Owns every process that one run starts, and ends them all when it is dropped, or when brooks itself is killed.

#[cfg(target_os = "linux")]
mod confinement;
#[cfg(target_os = "linux")]
mod descendants;
#[cfg(unix)]
mod file_limit;
#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub(super) use self::unix::ProcessTree;
#[cfg(windows)]
pub(super) use self::windows::ProcessTree;
